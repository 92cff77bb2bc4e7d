/** The build steps that turn the SDK's Java 21 classes into classes for JDK 17 and Android. They are not shipped. */
@NullMarked
package io.ibid.backport;

import org.jspecify.annotations.NullMarked;
