/**
 * Replaces the parts of TeaVM's class library that are missing or wrong. Only the compiler links this package, and the
 * result has one thread.
 *
 * <p>A class {@code WasmX} replaces the JDK's class {@code X}. A public method of a class {@code …StandIns} replaces
 * the method of the same name and parameters. That is a static method if {@code StaticOf} names its class, and
 * otherwise an instance method of the first parameter.
 */
@NullMarked
package io.ibid.web.classlib;

import org.jspecify.annotations.NullMarked;
