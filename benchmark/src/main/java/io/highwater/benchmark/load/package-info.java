/** What clients do in one turn: one class for each kind of scenario. Runs on the main thread. */
@NullMarked
package io.highwater.benchmark.load;

import org.jspecify.annotations.NullMarked;
