package io.ibid.postgres.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReferenceMeaningTest {
    /** The meanings are in the order of {@link ReferenceMeaning.Time}. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            true,  NONE,   UNAPPLIED_INSERT UNAPPLIED_INSERT UNAPPLIED_INSERT UNRELATED
            true,  UNSEEN, UNAPPLIED_INSERT UNAPPLIED_INSERT UNAPPLIED_INSERT UNAPPLIED_INSERT
            true,  SEEN,   KNOWN_ROW        UNAPPLIED_INSERT KNOWN_ROW        KNOWN_ROW
            true,  OWN,    KNOWN_ROW        KNOWN_ROW        KNOWN_ROW        KNOWN_ROW
            true,  SAME,   INSERTED_ROW     INSERTED_ROW     INSERTED_ROW     INSERTED_ROW
            false, NONE,   UNRELATED        UNAPPLIED_INSERT UNRELATED        UNRELATED
            false, UNSEEN, UNRELATED        UNAPPLIED_INSERT UNRELATED        UNRELATED
            false, SEEN,   KNOWN_ROW        KNOWN_ROW        KNOWN_ROW        KNOWN_ROW
            false, OWN,    KNOWN_ROW        KNOWN_ROW        KNOWN_ROW        KNOWN_ROW
            false, SAME,   INSERTED_ROW     INSERTED_ROW     INSERTED_ROW     INSERTED_ROW
            """)
    void a_reference_means_the_row_that_its_writer_knew(
            boolean isInserter, ReferenceMeaning.Holder holder, String meanings) {
        assertThat(Stream.of(ReferenceMeaning.Time.values())
                        .map(time ->
                                ReferenceMeaning.of(isInserter, time, holder).name()))
                .containsExactly(meanings.split(" +", -1));
    }
}
