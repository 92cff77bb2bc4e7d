package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FileListingTest;
import io.ibid.cluster.objects.store.ObjectThreshold;
import io.ibid.cluster.objects.store.ReadAheadTest;
import io.ibid.cluster.objects.store.S3ProvidersTest;
import io.ibid.cluster.objects.store.S3StoreTest;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests that reach both sides of every {@link ObjectThreshold}. */
@Tag("slow")
class ObjectThresholdTest {
    @Test
    void everyThresholdIsCrossed(@TempDir Path folder) throws IOException {
        Tuning tuning = Tuning.production().with(OBJECT_PART_BYTES, 50_000);
        try (Tuning.Scope scope = tuning.install()) {
            SharedAttachmentsTest attachments = new SharedAttachmentsTest();
            attachments.folder = folder;
            attachments.connect();
            attachments.aLeaderRemembersABoundedNumberOfDeletions();
            attachments.aSuccessorReadsWhatWasUploadedOrFetched();

            SharedStoreTest store = new SharedStoreTest();
            store.folder = folder;
            store.onlyARestartOutlastsAHungStoreWhoseCallsThenFailAtOnceUntilItIsBack();

            DatabaseObjectsTest database = new DatabaseObjectsTest();
            database.folder = folder.resolve("cluster");
            database.create();
            try {
                database.readsCauseACheckpointOnlyWhenTheLogIsLong();
            } finally {
                database.close();
            }

            new FileListingTest().filesWhoseObjectsInterleaveAreListedAfterAnyString(folder.resolve("listed"));
            new ReadAheadTest().thirtyTwoRequestsAreInFlightAndNoneIsInVain();
            new ReadAheadTest().slowResponsesShrinkTheWindowToOnePart();

            S3ProvidersTest providers = new S3ProvidersTest();
            providers.start();
            try {
                providers.aKeyIsWrittenAgainAfterOthers();
                providers.versionsNeedARuleThatExpiresAllNoncurrentOnes();
                providers.throttlingIsAnOutageOnlyIfItLasts();
            } finally {
                providers.stop();
            }

            S3StoreTest s3 = new S3StoreTest();
            s3.start();
            try {
                s3.aListingFollowsItsContinuationToken();
                s3.aServerThatStopsReadingFailsTheWrite();
            } finally {
                s3.stop();
            }
        }
        assertThat(tuning.coverage().gaps(ObjectThreshold.values())).isEmpty();
    }
}
