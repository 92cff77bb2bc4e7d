package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIST_KEYS;
import static io.ibid.cluster.objects.store.S3Response.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Objects in a bucket of S3 or of a compatible server. A call waits for the response or an interrupt, and leaves
 * retries to {@link GuardedStore}.
 *
 * <p>It never deletes a version of an object. Versions are what protects a backup from whoever has stolen the server's
 * credentials, so their expiry is left to the bucket, whose rules {@link LifecycleCheck} examines.
 */
public final class S3Store implements ObjectStore {
    private final S3Bucket bucket;
    private final S3Client client;
    private final LifecycleCheck lifecycle;
    private final RewriteLimiter rewrites = new RewriteLimiter();

    public S3Store(S3Bucket bucket, S3Credentials.Source credentials) {
        this.bucket = bucket;
        this.client = new S3Client(bucket, credentials);
        this.lifecycle = new LifecycleCheck(bucket, client);
    }

    @Override
    public void put(String key, byte[] content) {
        S3Response response;
        try (RewriteLimiter.Permit permit = rewrites.acquire(key)) {
            response = client.put(key, content);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw client.rejection("write " + key, "interrupted");
        }
        lifecycle.onWritten(key, requireOk("write " + key, response));
    }

    @Override
    public byte @Nullable [] get(String key) {
        S3Response response = client.get(key);
        if (response.isMissingKey()) {
            return null;
        }
        lifecycle.observe(requireOk("read " + key, response));
        return response.http().content();
    }

    @Override
    public Page list(String prefix, String after, String position) {
        Map<String, String> parameters = new TreeMap<>(Map.of("max-keys", Long.toString(S3_LIST_KEYS.value())));
        String start = startAfter(prefix, after);
        if (!position.isEmpty()) {
            parameters.put("continuation-token", position);
        } else if (!start.equals(prefix)) {
            parameters.put("start-after", bucket.prefix() + start);
        }
        XmlElement page =
                requireOk("list " + prefix, client.list(prefix, parameters)).xml("ListBucketResult");
        if (page == null) {
            throw client.rejection("list " + prefix, "the response is not from an S3 server");
        }
        return new Page(entries(prefix, after, page), List.of(), nextPosition(prefix, position, page));
    }

    /**
     * Returns a string shortly before {@code after} from which every server lists all keys after it, or else the prefix.
     * SeaweedFS compares paths segment by segment: it lists {@code a/0} before {@code a-1}, and skips it after {@code a}.
     */
    private static String startAfter(String prefix, String after) {
        if (!after.startsWith(prefix)) {
            return prefix;
        }
        int end = prefix.length();
        while (end < after.length() && after.charAt(end) >= '/') {
            end++;
        }
        do {
            end--;
        } while (end > prefix.length() && after.charAt(end) == '/');
        return after.substring(0, Math.max(end, prefix.length()));
    }

    private List<Entry> entries(String prefix, String after, XmlElement page) {
        boolean isEncoded = text(page, "EncodingType").equals("url");
        List<Entry> entries = new ArrayList<>();
        for (XmlElement object : page.childrenWithName("Contents")) {
            String path = isEncoded ? URLDecoder.decode(text(object, "Key"), UTF_8) : text(object, "Key");
            if (path.endsWith("/")) {
                continue; // some servers list folders as objects
            }
            String size = text(object, "Size");
            if (!path.startsWith(bucket.prefix() + prefix) || !size.matches("[0-9]{1,18}")) {
                throw client.rejection(
                        "list " + prefix, "the response has '" + path + "' outside the prefix, or without a size");
            }
            String key = path.substring(bucket.prefix().length());
            String tag = text(object, "ETag");
            if (key.compareTo(after) > 0) {
                String version = tag.isEmpty() ? text(object, "LastModified") + " " + size : tag;
                entries.add(new Entry(key, Long.parseLong(size), version));
            }
        }
        return entries;
    }

    /** Rejects a listing that cannot be continued, because it would pass for a complete one, or never end. */
    private String nextPosition(String prefix, String position, XmlElement page) {
        String token = text(page, "NextContinuationToken");
        String isTruncated = text(page, "IsTruncated");
        if (!S3_LIST_KEYS.observe(isTruncated.isEmpty() ? !token.isEmpty() : Boolean.parseBoolean(isTruncated))) {
            return "";
        }
        if (token.isEmpty() || token.equals(position)) {
            throw client.rejection(
                    "list " + prefix,
                    "the listing is incomplete, but has no new continuation token; the server must support"
                            + " ListObjectsV2");
        }
        return token;
    }

    @Override
    public void delete(String key) {
        S3Response response = client.delete(key);
        if (response.status() == 403 || response.errorCode().contains("Lock")) {
            throw client.rejection(
                    "delete " + key,
                    response.reason() + "; the object stays until the credentials have s3:DeleteObject, and no policy"
                            + " or lock of the bucket protects it");
        }
        if (!response.isMissingKey()) {
            lifecycle.onDeleted(requireOk("delete " + key, response));
        }
    }

    private S3Response requireOk(String operation, S3Response response) {
        if (response.isOk()) {
            return response;
        }
        String region = response.header("x-amz-bucket-region");
        boolean isElsewhere = !region.isEmpty() && !region.equals(bucket.region());
        throw client.rejection(
                operation,
                response.reason()
                        + (isElsewhere ? "; the bucket's region is " + region + ", not " + bucket.region() : ""));
    }

    @Override
    public @Nullable String advice() {
        return lifecycle.advice();
    }

    @Override
    public String location() {
        return bucket.toString();
    }

    @Override
    public void close() {
        client.close();
    }
}
