package io.ibid.core.platform;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Exempts a method, or a class with its nested classes, from the build's check for Android. The value says why no app
 * depends on it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface AboveApi26 {
    String value();
}
