package io.ibid.acceptance.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a class of browser tests. Its methods may take the {@link ConsoleBrowser}, and a {@link Site}: the class's own
 * database on a shared {@code serve} process. The tag {@code alone} puts all such classes into one JVM, so that they
 * share both.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("slow")
@Tag("alone")
@ExtendWith(ConsoleExtension.class)
@interface InBrowser {}
