package io.ibid.cli.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an option of {@code serve} or {@code peer} whose value is a secret. The option {@code --NAME} gets a sibling
 * {@code --NAME-file} that reads the value from a file, and errors never quote the value.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Secret {
    /** The environment variable of the option, if the one derived from its name has another use. */
    String variable() default "";
}
