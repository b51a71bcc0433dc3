/** What people and tools can see of a broker: its status, diagnoses and HTTP. */
@NullMarked
package io.highwater.broker.observe;

import org.jspecify.annotations.NullMarked;
