package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Applications switch over the codes and reasons. */
class DittoExceptionTest {

    /** The reason's name in the spelling of codes. */
    private static String reason(DittoException exception) {
        Object reason = switch (exception) {
            case DittoException.StoreException store -> store.getReason();
            case DittoException.IoException io -> io.getReason();
            case DittoException.EncryptionException encryption -> encryption.getReason();
            case DittoException.TransportException transport -> transport.getReason();
            case DittoException.AuthenticationException authentication -> authentication.getReason();
            case DittoException.ValidationException validation -> validation.getReason();
            case DittoException.ActivationException activation -> activation.getReason();
            case DittoException.PresenceException presence -> presence.getReason();
            case DittoException.FatalException fatal -> fatal.getReason();
            case DittoException.UnsupportedException unsupported -> unsupported.getReason();
            case DittoException.UnknownException unknown -> unknown.getReason();
        };
        return reason.getClass()
                .getSimpleName()
                .replaceAll("(?<=.)([A-Z])", "-$1")
                .toLowerCase(Locale.ROOT);
    }

    @Test
    void each_code_of_the_engine_keeps_its_text_and_has_a_reason() {
        List<String> reasons = Arrays.stream(ErrorCode.values())
                .map(code -> {
                    DittoException exception = DittoException.of(new IbidException(code, "what is wrong"));
                    assertThat(exception.getCode()).isEqualTo(code.text());
                    assertThat(exception).hasMessage("what is wrong");
                    return code.text() + " " + reason(exception);
                })
                .toList();
        assertThat(reasons)
                .containsExactlyInAnyOrder(
                        "query/invalid query-invalid",
                        "query/evaluation query-evaluation",
                        "query/execution query-execution",
                        "query/unsupported query-not-supported",
                        "query/parameter query-parameter",
                        "query/arguments-invalid query-arguments-invalid",
                        "query/permission-denied query-execution",
                        "store/backend backend-error",
                        "store/closed closed",
                        "store/quota-exceeded backend-error",
                        "cluster/unavailable backend-error",
                        "cluster/outcome-unknown backend-error",
                        "store/crdt crdt-error",
                        "store/corrupt backend-error",
                        "store/format failed-to-initialize-ditto-directory",
                        "store/document-id document-id",
                        "store/persistence-directory-locked persistence-directory-locked",
                        "store/transaction-read-only transaction-read-only",
                        "store/transaction-timeout transaction-timeout",
                        "store/attachment-file-not-found attachment-file-not-found",
                        "store/attachment-file-permission-denied attachment-file-permission-denied",
                        "store/attachment-not-found attachment-not-found",
                        "store/attachment-token-invalid attachment-token-invalid",
                        "store/failed-to-create-attachment failed-to-create-attachment",
                        "store/failed-to-fetch-attachment failed-to-fetch-attachment",
                        "io/already-exists already-exists",
                        "io/not-found not-found",
                        "encryption/key-required key-required",
                        "encryption/key-unexpected key-unexpected",
                        "encryption/key-invalid key-invalid",
                        "encryption/unsupported-scheme unsupported-scheme",
                        "encryption/metadata-corrupt metadata-corrupt",
                        "io/operation-failed operation-failed",
                        "io/permission-denied permission-denied",
                        "sync/protocol failed",
                        "transport/listen-failed listen-failed",
                        "transport/identity-required identity-required",
                        "transport/tls-required tls-required",
                        "authentication/failed-to-authenticate failed-to-authenticate",
                        "validation/invalid invalid",
                        "sdk/unsupported unsupported");
    }
}
