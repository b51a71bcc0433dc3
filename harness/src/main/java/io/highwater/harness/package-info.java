/** What the tests and the benchmark share: the processes of nodes, disks, an S3 server, and the output of tests. */
@NullMarked
package io.highwater.harness;

import org.jspecify.annotations.NullMarked;
