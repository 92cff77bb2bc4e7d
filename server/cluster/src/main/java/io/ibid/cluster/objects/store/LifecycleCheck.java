package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIFECYCLE_CHECK_MS;
import static io.ibid.cluster.objects.store.S3Response.text;

import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.ibid.core.error.IbidException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a bucket keeps deleted objects for ever, or deletes objects by itself. Thread-safe.
 *
 * <p>The headers of ordinary responses reveal versions and expiry. Only if there are versions does it read the bucket's
 * configuration, in the background, because that needs further permissions and must not delay a write.
 */
final class LifecycleCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LifecycleCheck.class);

    private final S3Bucket bucket;
    private final S3Client client;

    private volatile boolean hasSeenVersion;

    // Guarded by this.
    private @Nullable Thread latestCheck;
    private long latestCheckMs;
    private @Nullable String versionAdvice;
    private @Nullable String expiryAdvice;

    /** The top folder of the latest object with an expiry. A rule can cover one folder, so others prove nothing. */
    private String expiringFolder = "";

    LifecycleCheck(S3Bucket bucket, S3Client client) {
        this.bucket = bucket;
        this.client = client;
    }

    /** Notes a successful response about an object. It starts no check, so a mere reader makes no further requests. */
    void observe(S3Response response) {
        String version = response.header("x-amz-version-id");
        if (!(version.isEmpty() || version.equals("null"))
                || response.header("x-amz-delete-marker").equals("true")) {
            hasSeenVersion = true;
        }
    }

    void onDeleted(S3Response response) {
        observe(response);
        startCheckIfDue();
    }

    synchronized void onWritten(String key, S3Response response) {
        observe(response);
        startCheckIfDue();
        String folder = key.substring(0, key.indexOf('/') + 1);
        if (response.header("x-amz-expiration").contains("expiry-date")) {
            expiringFolder = folder;
            expiryAdvice = logIfNew(
                    expiryAdvice,
                    "a lifecycle rule of " + bucket + " expires current objects, even those that are still needed;"
                            + " let it expire only noncurrent versions");
        } else if (folder.equals(expiringFolder)) {
            expiryAdvice = null;
        }
    }

    /** See {@link ObjectStore#advice}. The loss of objects comes first. */
    synchronized @Nullable String advice() {
        startCheckIfDue();
        return expiryAdvice != null ? expiryAdvice : versionAdvice;
    }

    private synchronized void startCheckIfDue() {
        if (!hasSeenVersion) {
            return;
        }
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        if (latestCheck != null) {
            if (!S3_LIFECYCLE_CHECK_MS.isReachedBy(nowMs - latestCheckMs)) {
                return;
            }
            latestCheck.interrupt(); // requests have no timeout of their own
        }
        latestCheckMs = nowMs;
        latestCheck = Thread.ofPlatform().daemon().name("ibid-lifecycle-check").start(this::check);
    }

    private void check() {
        try {
            String advice = readVersionAdvice();
            synchronized (this) {
                versionAdvice = logIfNew(versionAdvice, advice);
            }
        } catch (IbidException e) {
            LOG.debug("The check of the bucket's lifecycle has failed, and will be repeated: {}", e.getMessage());
        }
    }

    private @Nullable String readVersionAdvice() {
        // A server can give objects version ids without keeping versions.
        XmlElement versioning = client.configuration("versioning").xml("VersioningConfiguration");
        if (versioning != null && !List.of("Enabled", "Suspended").contains(text(versioning, "Status"))) {
            return null;
        }
        S3Response response = client.configuration("lifecycle");
        XmlElement rules = response.xml("LifecycleConfiguration");
        if (rules != null && rules.childrenWithName("Rule").stream().anyMatch(this::expiresAllNoncurrentVersions)) {
            return null;
        }
        String problem = bucket + " keeps versions of objects, so deleted and erased data stays there";
        return rules != null || response.errorCode().equals("NoSuchLifecycleConfiguration")
                ? problem + " for ever; add a lifecycle rule that expires all noncurrent versions"
                : problem + " unless a lifecycle rule expires all noncurrent versions; add one, and allow"
                        + " s3:GetLifecycleConfiguration so that it can be checked (status " + response.status() + ")";
    }

    private boolean expiresAllNoncurrentVersions(XmlElement rule) {
        return text(rule, "Status").equals("Enabled")
                && !text(rule, "NoncurrentVersionExpiration", "NoncurrentDays").isEmpty()
                && isAbsentOrZero(text(rule, "NoncurrentVersionExpiration", "NewerNoncurrentVersions"))
                && bucket.prefix().startsWith(text(rule, "Prefix"))
                && rule.childrenWithName("Filter").stream().allMatch(this::matchesAllObjects);
    }

    private boolean matchesAllObjects(XmlElement condition) {
        return switch (condition.name()) {
            case "Filter", "And" -> condition.children().stream().allMatch(this::matchesAllObjects);
            case "Prefix" -> bucket.prefix().startsWith(condition.content());
            case "Tag" -> text(condition, "Key").isEmpty();
            default -> isAbsentOrZero(condition.content()); // a bound of the size
        };
    }

    private static boolean isAbsentOrZero(String number) {
        return number.isEmpty() || number.equals("0");
    }

    private static @Nullable String logIfNew(@Nullable String earlier, @Nullable String advice) {
        if (advice != null && !advice.equals(earlier)) {
            LOG.warn("The object store needs attention: {}", advice);
        }
        return advice;
    }
}
