/**
 * Loads the codecs, tells a codec that cannot load from bad records, and decompresses ordinary batches at once. Any
 * thread. Everything that decompresses asks
 * {@link io.highwater.storage.codec.Codecs} first.
 */
@NullMarked
package io.highwater.storage.codec;

import org.jspecify.annotations.NullMarked;
