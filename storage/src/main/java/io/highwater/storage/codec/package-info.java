/**
 * Loads the codecs, and tells a codec that cannot load from bad records. Any thread. Everything that decompresses asks
 * {@link io.highwater.storage.codec.Codecs} first.
 */
@NullMarked
package io.highwater.storage.codec;

import org.jspecify.annotations.NullMarked;
