/** Secured listeners, tested with clients of several versions and beside Kafka. */
@NullMarked
package io.highwater.itests.security;

import org.jspecify.annotations.NullMarked;
