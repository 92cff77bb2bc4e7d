package io.ibid.server.http;

import static io.ibid.server.threshold.ListenerThreshold.HTTP_ATTACHMENT_BYTES;
import static io.ibid.server.threshold.ListenerThreshold.HTTP_FORM_OVERHEAD_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_REQUEST_TIMEOUT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RESPONSE_BYTES;

import org.jspecify.annotations.Nullable;

/** The limits of one request that the operator may change. Sizes are those before compression. */
public record Limits(Limit bodyBytes, Limit resultBytes, Limit attachmentBytes, Limit timeoutMs) {
    public static final Limits DEFAULT = of(null, null, null, null);

    /** Creates limits, in which null stands for the default. */
    public static Limits of(
            @Nullable Long bodyBytes,
            @Nullable Long resultBytes,
            @Nullable Long attachmentBytes,
            @Nullable Long timeoutMs) {
        return new Limits(
                new Limit(HTTP_BODY_BYTES, bodyBytes),
                new Limit(HTTP_RESPONSE_BYTES, resultBytes),
                new Limit(HTTP_ATTACHMENT_BYTES, attachmentBytes),
                new Limit(HTTP_REQUEST_TIMEOUT_MS, timeoutMs));
    }

    /** Returns the size of a multipart form that holds the largest attachment. */
    public Limit formBytes() {
        return new Limit(HTTP_FORM_OVERHEAD_BYTES, attachmentBytes.value() + HTTP_FORM_OVERHEAD_BYTES.value());
    }

    /** Returns the size at which any body is cut off, even one that was rejected and is only being skipped. */
    Limit payloadBytes() {
        return new Limit(
                HTTP_BODY_BYTES, Math.max(4 * bodyBytes.value(), 2 * formBytes().value()));
    }

    /** Returns the failure of a body that exceeds its limit. */
    public Failure bodyTooLarge() {
        return tooLarge("body", bodyBytes);
    }

    public Failure attachmentTooLarge() {
        return tooLarge("attachment", attachmentBytes);
    }

    private static Failure tooLarge(String what, Limit limit) {
        return new Failure(
                413,
                "http/body-too-large",
                "the " + what + " is larger than the limit of " + Failure.size(limit.value()));
    }
}
