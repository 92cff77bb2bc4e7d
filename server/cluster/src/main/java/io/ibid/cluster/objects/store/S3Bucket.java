package io.ibid.cluster.objects.store;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of objects in S3.
 *
 * @param prefix empty, or segments that each end with {@code /}
 * @param endpoint the server of another provider, with any path but without a final {@code /}; null for AWS
 */
public record S3Bucket(
        String name, String prefix, String region, @Nullable String endpoint) {
    private static final Pattern URL =
            Pattern.compile("s3://([a-z0-9][a-z0-9._-]{1,62})((?:/(?!\\.\\.?(?:/|$))[A-Za-z0-9._-]+)*)/?");
    private static final Pattern ENDPOINT_PATH = Pattern.compile("((?:/(?!\\.\\.?(?:/|$))[A-Za-z0-9._-]+)*)/?");
    private static final Pattern REGION = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /**
     * Validates the address of a bucket.
     *
     * @param url {@code s3://BUCKET[/PREFIX]}
     * @throws IbidException {@code validation/invalid}; the message quotes no URL, which might hold a password
     */
    public static S3Bucket of(String url, String region, @Nullable String endpoint) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw invalid("the object store must be a folder or s3://BUCKET[/PREFIX], where PREFIX has letters, digits"
                    + " and . _ - /");
        }
        if (!REGION.matcher(region).matches()) {
            throw invalid("'" + region + "' is not an S3 region, such as eu-west-1");
        }
        String prefix = parts.group(2).isEmpty() ? "" : parts.group(2).substring(1) + "/";
        return new S3Bucket(
                parts.group(1), prefix, region, endpoint == null ? null : normalized(endpoint, parts.group(1)));
    }

    /**
     * Validates an endpoint and removes a default port, because a request's signature covers its Host header, which
     * omits that port.
     */
    private static String normalized(String endpoint, String bucket) {
        String expected = "the S3 endpoint must be http://HOST[:PORT][/PATH] or https://HOST[:PORT][/PATH], where PATH"
                + " has letters, digits and . _ - /";
        try {
            URI uri = new URI(endpoint);
            boolean isTls = "https".equals(uri.getScheme());
            if (!(isTls || "http".equals(uri.getScheme()))
                    || uri.getHost() == null
                    || uri.getPort() > 65535
                    || uri.getUserInfo() != null
                    || uri.getQuery() != null
                    || uri.getFragment() != null) {
                throw invalid(expected);
            }
            Matcher path = ENDPOINT_PATH.matcher(uri.getRawPath());
            if (!path.matches()) {
                throw invalid(expected);
            }
            if (path.group(1).equals("/" + bucket)) {
                // Writes would succeed under other keys, which no listing finds.
                throw invalid("the S3 endpoint's path must not include the bucket; remove /" + bucket + " from it");
            }
            boolean hasPort = uri.getPort() >= 0 && uri.getPort() != (isTls ? 443 : 80);
            return uri.getScheme() + "://" + uri.getHost() + (hasPort ? ":" + uri.getPort() : "") + path.group(1);
        } catch (URISyntaxException e) {
            throw invalid(expected);
        }
    }

    private static IbidException invalid(String message) {
        return new IbidException(ErrorCode.VALIDATION, message);
    }

    /**
     * Returns the bucket's URL, with a final {@code /}. For AWS the bucket's name is part of the host name, unless
     * AWS's certificate would not cover that host. For another provider it is part of the path, unless the endpoint
     * {@link #mayBeVirtualHosted}.
     */
    String url() {
        if (endpoint != null) {
            return mayBeVirtualHosted() ? endpoint + "/" : endpoint + "/" + name + "/";
        }
        String host = "s3." + region + (region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
        return name.matches("[a-z0-9-]+") ? "https://" + name + "." + host + "/" : "https://" + host + "/" + name + "/";
    }

    /** Whether the endpoint's host begins with the bucket's name. That can be a coincidence, as in backup.example.com. */
    boolean mayBeVirtualHosted() {
        return endpoint != null
                && URI.create(endpoint).getHost().toLowerCase(Locale.ROOT).startsWith(name + ".");
    }

    @Override
    public String toString() {
        return "s3://" + name + "/" + prefix + (endpoint == null ? "" : " at " + endpoint);
    }
}
