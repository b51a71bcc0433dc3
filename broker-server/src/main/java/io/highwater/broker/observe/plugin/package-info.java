/**
 * Where a node takes parts that are in jars of their own: today one, the console. Without the jar the node serves
 * clients all the same. Neighbours: {@code boot} looks for them; they may use what is named here.
 */
@NullMarked
package io.highwater.broker.observe.plugin;

import org.jspecify.annotations.NullMarked;
