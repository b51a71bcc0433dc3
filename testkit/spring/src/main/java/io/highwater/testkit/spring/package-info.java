/**
 * Runs Spring's embedded Kafka brokers on Highwater. Tests call nothing here: JUnit and Spring find these classes on the
 * class path, on the thread that starts the tests.
 */
@NullMarked
package io.highwater.testkit.spring;

import org.jspecify.annotations.NullMarked;
