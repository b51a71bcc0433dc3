/** The commands {@code apply} and {@code export}. */
package io.highwater.itests.apply;
