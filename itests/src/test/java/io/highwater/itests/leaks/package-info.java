/** Whether brokers release what they held for topics, groups, producers and connections that are gone. */
@NullMarked
package io.highwater.itests.leaks;

import org.jspecify.annotations.NullMarked;
