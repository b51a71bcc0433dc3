/** What the tests and the benchmark share: they start nodes, disks and an S3 server only through this package. */
@NullMarked
package io.highwater.harness;

import org.jspecify.annotations.NullMarked;
