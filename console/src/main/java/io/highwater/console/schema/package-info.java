/**
 * Decodes keys and values to JSON and encodes them, with the schemas of a registry that has Confluent's REST interface. For
 * the search, {@code consume} and {@code produce}. Producers choose the bytes, the ids and often the schemas, so all that follows from them
 * has a limit. Only the threads of {@link io.highwater.console.schema.SchemaRegistry} call the registry.
 */
@NullMarked
package io.highwater.console.schema;

import org.jspecify.annotations.NullMarked;
