/**
 * Not for tests. The published jar uses the project's zstd-jni, which lacks four classes that Kafka needs if it is older
 * than 1.4.8, as before Spring Boot 2.6. So relocation gives Kafka these, which use only what all versions have.
 */
@NullMarked
package io.highwater.testkit.zstd;

import org.jspecify.annotations.NullMarked;
