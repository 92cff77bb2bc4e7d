package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.server.admission.TokenBucketsTest;
import io.ibid.server.api.AttachmentUploadTest;
import io.ibid.server.filter.RepeatedRequestsTest;
import io.ibid.server.http.GzipTest;
import io.ibid.server.threshold.ListenerThreshold;
import io.ibid.server.tls.HandshakeQueueTest;
import io.ibid.server.tls.TlsTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests that cross each {@link ListenerThreshold}. */
@Tag("slow")
class ListenerThresholdTest {

    @Test
    void both_sides_of_every_threshold_are_reached(@TempDir Path folder) throws Exception {
        ThresholdCoverage coverage = new ThresholdCoverage();
        try (Tuning.Scope scope = Tuning.production().recordingTo(coverage).install()) {
            TlsTest tls = new TlsTest();
            tls.changed_certificate_files_are_reloaded_only_if_valid(folder.resolve("files"));
            tls.an_issued_certificate_is_renewed_long_before_it_expires(folder.resolve("issued"));
            tls.a_connection_without_a_tls_handshake_is_turned_away(folder.resolve("stalled"));
            new HandshakeQueueTest().a_connection_that_waits_too_long_is_refused();
            new HandshakeQueueTest().a_backlog_delays_a_handshake_but_not_for_ever();
            new TokenBucketsTest().buckets_limit_the_rate_of_recent_clients();
            AttachmentUploadTest.start(folder.resolve("uploads"));
            try {
                new AttachmentUploadTest().an_upload_above_the_limit_gets_413();
                new AttachmentUploadTest().a_large_chunk_is_buffered_for_a_client_with_a_key_only();
            } finally {
                AttachmentUploadTest.stop();
            }
            GzipTest.start(folder.resolve("gzip"));
            try {
                new GzipTest().a_long_response_is_compressed_if_accepted("gzip", 2_000, true);
            } finally {
                GzipTest.stop();
            }
        }
        RepeatedRequestsTest.repeatedIdsAreRejected(
                folder.resolve("repeated"), Tuning.production().recordingTo(coverage));
        assertThat(coverage.gaps(ListenerThreshold.values())).isEmpty();
    }
}
