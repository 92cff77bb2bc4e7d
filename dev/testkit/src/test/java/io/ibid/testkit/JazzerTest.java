package io.ibid.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JazzerTest {
    /**
     * Random changes of the seed would take years to reach the defect. Private, so that its inherited tests do not run.
     */
    private static final class Defective implements FuzzTarget {
        @Override
        public List<byte[]> seeds() {
            return List.of("12345678".getBytes(US_ASCII));
        }

        @Override
        public boolean accepts(byte[] input) {
            if (input.length > 6
                    && input[0] == 'p'
                    && input[1] == 'l'
                    && input[2] == 'a'
                    && input[3] == 'n'
                    && input[4] == 't'
                    && input[5] == 'e'
                    && input[6] == 'd') {
                throw new IllegalStateException("the planted defect");
            }
            return true;
        }
    }

    @Test
    @Tag("long")
    void coverage_leads_to_a_planted_defect(@TempDir Path folder) {
        assertThatThrownBy(() -> Jazzer.fuzz(new Defective(), folder))
                .hasMessageContaining("the planted defect")
                .hasMessageContaining("Base64: cGxhbnRl");
    }
}
