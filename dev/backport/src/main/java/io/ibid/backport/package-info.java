/** The build step that turns the SDK's Java 21 classes into classes for JDK 17 and Android. It is not shipped. */
@NullMarked
package io.ibid.backport;

import org.jspecify.annotations.NullMarked;
