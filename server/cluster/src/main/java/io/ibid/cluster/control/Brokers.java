package io.ibid.cluster.control;

import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.utils.Utils;

/** Makes the first contact with Kafka, and explains why it fails. */
final class Brokers {
    private static final long CALL_TIMEOUT_MS = 15_000;
    private static final int PROBE_TIMEOUT_MS = 1_000;

    private Brokers() {}

    /**
     * Returns a client that has reached a broker, and whose calls all have a time limit.
     *
     * @throws IbidException {@code cluster/unavailable} if no broker responds, and another code if a retry cannot help
     */
    static Admin connect(KafkaSettings kafka) {
        Map<String, Object> config = kafka.admin("topics");
        if (!kafka.isPassedThrough("request.timeout.ms")) {
            config.putIfAbsent("default.api.timeout.ms", String.valueOf(CALL_TIMEOUT_MS));
        }
        Admin admin = KafkaErrors.create(() -> Admin.create(config));
        try {
            KafkaErrors.await(admin.describeCluster().nodes());
            return admin;
        } catch (KafkaException e) {
            admin.close(Duration.ZERO);
            throw explain(kafka, String.valueOf(config.getOrDefault("security.protocol", "PLAINTEXT")), e);
        }
    }

    private static IbidException explain(KafkaSettings kafka, String protocol, KafkaException failure) {
        if (failure instanceof AuthenticationException) {
            String problem = failure instanceof SslAuthenticationException
                    ? "cannot set up TLS with Kafka at " + kafka + " (check the ssl.* settings): "
                    : "cannot log in to Kafka at " + kafka + " (check the sasl.* settings): ";
            return new IbidException(ErrorCode.AUTHENTICATION_FAILED, problem + KafkaErrors.reason(failure), failure);
        }
        return new IbidException(
                ErrorCode.CLUSTER_UNAVAILABLE,
                "cannot reach Kafka at " + kafka + ": " + probe(kafka.brokers().split(",", -1), protocol),
                failure);
    }

    /** Connects to each address to find out why it fails. Kafka's client reports only a timeout, whatever the cause. */
    private static String probe(String[] addresses, String protocol) {
        List<String> reasons = new ArrayList<>();
        for (String address : addresses) {
            String subject = addresses.length == 1 ? "" : address + ": ";
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), PROBE_TIMEOUT_MS);
                return address + " accepts connections, but no broker responds to security.protocol=" + protocol
                        + "; check the port, the settings for TLS and SASL, and the brokers' advertised.listeners";
            } catch (UnknownHostException e) {
                reasons.add(subject + "the host is unknown");
            } catch (IOException e) {
                reasons.add(subject + KafkaErrors.reason(e).toLowerCase(Locale.ROOT));
            }
        }
        return String.join(", ", reasons);
    }
}
