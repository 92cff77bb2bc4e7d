/**
 * What TeaVM's class library lacks or gets wrong. Only the compiler links this package, for one thread.
 *
 * <p>A class {@code WasmX} replaces the JDK's class {@code X}. A public method of a class {@code …StandIns} replaces
 * the method of the same name and parameters: a static one if {@code StaticOf} names its class, and otherwise one of
 * its first parameter.
 */
@NullMarked
package io.ibid.web.classlib;

import org.jspecify.annotations.NullMarked;
