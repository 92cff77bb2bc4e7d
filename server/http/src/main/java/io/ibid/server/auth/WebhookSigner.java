package io.ibid.server.auth;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs requests to webhooks, once with each secret, so that a secret can be rotated without downtime. Thread-safe. */
public final class WebhookSigner {
    public static final String HEADER = "ditto-signature";

    private static final Logger log = LoggerFactory.getLogger(WebhookSigner.class);
    private static final String HMAC = "HmacSHA256";
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+={0,2}");

    private final List<SecretKeySpec> keys;

    /**
     * Creates a signer.
     *
     * @param secrets each is padded base64, which may be wrapped into lines. Any other string is used as its UTF-8
     *     bytes
     */
    public WebhookSigner(List<String> secrets) {
        keys = secrets.stream()
                .map(secret -> new SecretKeySpec(decode(secret), HMAC))
                .toList();
    }

    private static byte[] decode(String secret) {
        if (secret.isBlank()) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "a webhook secret is empty; create one with: openssl rand -base64 128");
        }
        String unwrapped = secret.replaceAll("[\r\n]", "");
        if (unwrapped.length() % 4 == 0 && BASE64.matcher(unwrapped).matches()) {
            return Base64.getDecoder().decode(unwrapped);
        }
        log.warn("a webhook secret is not base64, so its UTF-8 bytes are the signing key");
        return secret.getBytes(StandardCharsets.UTF_8);
    }

    int secretCount() {
        return keys.size();
    }

    /**
     * Returns the value of the header: {@code t=SECONDS,v1=HEX,...}, where each HEX is an HMAC of the seconds, a dot
     * and the body.
     */
    public String sign(Instant now, String body) {
        byte[] message = (now.getEpochSecond() + "." + body).getBytes(StandardCharsets.UTF_8);
        StringBuilder header = new StringBuilder("t=").append(now.getEpochSecond());
        for (SecretKeySpec key : keys) {
            try {
                Mac mac = Mac.getInstance(HMAC);
                mac.init(key);
                header.append(",v1=").append(HexFormat.of().formatHex(mac.doFinal(message)));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK cannot compute " + HMAC, e);
            }
        }
        return header.toString();
    }
}
