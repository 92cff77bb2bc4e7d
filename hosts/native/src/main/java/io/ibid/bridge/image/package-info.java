/**
 * What the library needs because it brings its own runtime, as a native image or as a linked one. The rest of this package is in {@code hosts/native/image}, because it is compiled
 * against the image's builder.
 */
@NullMarked
package io.ibid.bridge.image;

import org.jspecify.annotations.NullMarked;
