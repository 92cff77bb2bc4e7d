package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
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
        return reason.getClass().getSimpleName();
    }

    /** The SDKs of the native library check their errors against the same table. */
    @Test
    void each_error_code_matches_its_row_of_the_table() throws IOException {
        List<String> rows = new ArrayList<>(List.of("code\tcategory\treason", "internal\tUnknown\tUnknown"));
        for (ErrorCode code : ErrorCode.values()) {
            DittoException exception = DittoException.of(new IbidException(code, "what is wrong"));
            assertThat(exception.getCode()).isEqualTo(code.text());
            assertThat(exception).hasMessage("what is wrong");
            String category = exception.getClass().getSimpleName().replace("Exception", "");
            rows.add(String.join("\t", code.text(), category, reason(exception)));
        }
        assertThat(Files.readAllLines(Checkout.ROOT.resolve("hosts/native/error-codes.tsv")))
                .map(row -> String.join("\t", List.of(row.split("\t")).subList(0, 3)))
                .containsExactlyInAnyOrderElementsOf(rows);
    }
}
