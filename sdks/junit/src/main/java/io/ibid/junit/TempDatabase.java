package io.ibid.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a parameter or a field a new {@link io.ibid.Ditto}, a {@link SyncedPair} of them, or a
 * {@link SyncedFleet} with a server.
 *
 * <pre>{@code void aNoteIsStored(@TempDatabase Ditto ditto)}</pre>
 *
 * <p>The databases are closed and deleted after the test. Those of a static field or a {@code BeforeAll} method last
 * until the end of the class. They have a random id and discover no peers, so tests can run in parallel.
 */
@Documented
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TempDatabaseExtension.class)
public @interface TempDatabase {
    /** The text of the schema. */
    String schema() default "";

    /** The file of the schema, in place of its text: a path from the working directory, or {@code classpath:NAME}. */
    String schemaFile() default "";

    /**
     * The JSON file with the permissions of the users of a {@link SyncedFleet}, found like {@link #schemaFile}. Without
     * it, they have every right.
     */
    String permissionsFile() default "";

    /** The queries that each database subscribes to. Leave them out if the tested code registers its own. */
    String[] subscriptions() default {};
}
