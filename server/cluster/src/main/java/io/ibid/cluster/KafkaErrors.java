package io.ibid.cluster;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** Turns the exceptions of Kafka's clients into sentences for operators. */
public final class KafkaErrors {
    private KafkaErrors() {}

    /**
     * Calls the constructor of a client.
     *
     * @throws IbidException {@code validation/invalid} if the client rejects its settings, {@code cluster/unavailable}
     *     if no broker's name resolves
     */
    public static <T> T create(Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (KafkaException | IllegalArgumentException e) {
            String reason = reason(e);
            if (reason.contains("No resolvable bootstrap urls")) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE, "cannot reach Kafka: no host name of a broker is known", e);
            }
            throw new IbidException(ErrorCode.VALIDATION, "Kafka's client rejects its settings: " + reason, e);
        }
    }

    /** Waits for a call that has a time limit of its own, and throws its failure unwrapped. */
    public static <T> T await(Future<T> call) {
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Returns whether the failure is an outage, after which a later attempt may succeed. */
    public static boolean isOutage(IbidException failure) {
        return failure.code() == ErrorCode.CLUSTER_UNAVAILABLE || failure.code() == ErrorCode.CLUSTER_OUTCOME_UNKNOWN;
    }

    /**
     * Returns the error for a Kafka call that failed without a lasting effect.
     *
     * @param operation the call, such as "create the topic t"
     */
    public static IbidException unavailable(String operation, KafkaException cause) {
        return new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "cannot " + operation + ": " + reason(cause), cause);
    }

    /**
     * Joins the messages of a failure and its causes. Kafka's outermost message often says only that a client could not
     * be constructed.
     */
    public static String reason(Throwable failure) {
        List<String> messages = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = message(cause);
            boolean isWrapper = cause.getCause() != null
                    && (message == null || message.matches("Failed to (construct|create new) .*|([\\w$]+\\.){2}.*"));
            String text = (message == null ? cause.getClass().getSimpleName() : message).replaceFirst("\\.\\s*$", "");
            if (!isWrapper && messages.stream().noneMatch(earlier -> earlier.contains(text))) {
                messages.add(text);
            }
        }
        return String.join(": ", messages);
    }

    private static @Nullable String message(Throwable failure) {
        String message = failure instanceof NoSuchFileException ? "no such file" : failure.getMessage();
        // The parser of JAAS quotes the words that it rejects, and one of them may be the password.
        return message != null && message.contains("' in JAAS config")
                ? "sasl.jaas.config is malformed; expected MODULE required name=\"value\" ...;"
                : message;
    }
}
