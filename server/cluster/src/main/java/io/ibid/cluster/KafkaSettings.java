package io.ibid.cluster;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The configuration of every Kafka client of a server: the brokers, Ibid's own settings, and those that the operator
 * passes through, such as TLS and SASL. Each method returns a new mutable map for the client's constructor. Keys and
 * values of records are {@code byte[]}.
 */
public final class KafkaSettings {
    private static final Pattern BROKER =
            Pattern.compile("(?:[A-Za-z_]+://)?(?:[\\w.-]+|\\[[0-9A-Za-z:.%]+]):(\\d{1,5})");

    /** Settings on which the protocol's safety rests. An operator may only repeat them. */
    private static final Map<String, String> REQUIRED = Map.of(
            "acks", "all",
            "enable.idempotence", "true",
            "enable.auto.commit", "false",
            "auto.offset.reset", "none",
            "allow.auto.create.topics", "false",
            "check.crcs", "true");

    /** Settings that differ between Ibid's clients, or that would change their records. */
    private static final Set<String> RESERVED = Set.of(
            "bootstrap.controllers",
            "group.id",
            "group.instance.id",
            "group.protocol",
            "group.remote.assignor",
            "partition.assignment.strategy",
            "transactional.id",
            "retries",
            "interceptor.classes",
            "partitioner.class",
            "partitioner.ignore.keys",
            "key.serializer",
            "value.serializer",
            "key.deserializer",
            "value.deserializer");

    /** Kafka's own timeouts would keep a client waiting for a paused broker for half a minute. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "request.timeout.ms", "5000",
            "socket.connection.setup.timeout.ms", "3000",
            "socket.connection.setup.timeout.max.ms", "10000",
            "metadata.max.age.ms", "10000",
            "metadata.recovery.rebootstrap.trigger.ms", "10000",
            "linger.ms", "0",
            "enable.metrics.push", "false",
            "metric.reporters", "");

    private final String brokers;
    private final Map<String, String> passedThrough;

    private KafkaSettings(String brokers, Map<String, String> passedThrough) {
        this.brokers = brokers;
        this.passedThrough = passedThrough;
    }

    /** Returns the settings for brokers that need neither TLS nor SASL. */
    public static KafkaSettings of(String brokers) {
        return of(brokers, Map.of());
    }

    /**
     * Validates the brokers' addresses and the operator's settings.
     *
     * @param brokers {@code HOST:PORT[,...]}
     * @param passedThrough Kafka client properties. Each client gets the properties that it knows, and also those that
     *     no client knows, which a plug-in may need
     * @throws IbidException {@code validation/invalid} for a malformed address, or a setting that could lose data
     */
    public static KafkaSettings of(String brokers, Map<String, String> passedThrough) {
        List<String> addresses = new ArrayList<>();
        for (String address : brokers.split(",", -1)) {
            addresses.add(checkedAddress(address.strip()));
        }
        passedThrough.forEach(KafkaSettings::check);
        return new KafkaSettings(String.join(",", addresses), new TreeMap<>(passedThrough));
    }

    private static String checkedAddress(String address) {
        Matcher matcher = BROKER.matcher(address);
        int port = matcher.matches() ? Integer.parseInt(matcher.group(1)) : 0;
        if (port < 1 || port > 65535) {
            throw invalid("'" + address + "' is not the address of a Kafka broker; expected HOST:PORT[,HOST:PORT...]");
        }
        return address;
    }

    private static void check(String name, String value) {
        if (RESERVED.contains(name)) {
            throw invalid("the Kafka setting " + name + " is reserved for Ibid; remove it");
        }
        String required = REQUIRED.get(name);
        String given = name.equals("acks") && value.strip().equals("-1") ? "all" : value.strip();
        if (required != null && !required.equalsIgnoreCase(given)) {
            throw invalid("the Kafka setting " + name + "=" + value + " could lose data; Ibid needs " + name + "="
                    + required);
        }
    }

    private static IbidException invalid(String message) {
        return new IbidException(ErrorCode.VALIDATION, message);
    }

    /** Returns the brokers as {@code HOST:PORT[,...]}. */
    public String brokers() {
        return brokers;
    }

    public boolean isPassedThrough(String name) {
        return passedThrough.containsKey(name);
    }

    /** Returns a warning for each of the operator's settings that Kafka's clients will ignore. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        passedThrough.forEach((name, value) -> {
            if (name.equals("bootstrap.servers") && !value.equals(brokers)) {
                warnings.add("the Kafka setting bootstrap.servers is ignored; the brokers are " + brokers);
            } else if (!isKnown(name)) {
                warnings.add("Kafka's clients have no setting " + name + "; only a plug-in can use it");
            }
        });
        return warnings;
    }

    /**
     * Returns the configuration of an idempotent producer with {@code acks=all}.
     *
     * @param role names the client in logs and on the brokers
     */
    public Map<String, Object> producer(String role) {
        Map<String, Object> config = client(role, ProducerConfig.configNames());
        config.put("key.serializer", ByteArraySerializer.class);
        config.put("value.serializer", ByteArraySerializer.class);
        return config;
    }

    /**
     * Returns the configuration of a consumer without a group. The consumer must seek, and it fails with
     * {@code OffsetOutOfRangeException} instead of skipping records.
     */
    public Map<String, Object> consumer(String role) {
        Map<String, Object> config = client(role, ConsumerConfig.configNames());
        config.put("key.deserializer", ByteArrayDeserializer.class);
        config.put("value.deserializer", ByteArrayDeserializer.class);
        return config;
    }

    public Map<String, Object> admin(String role) {
        return client(role, AdminClientConfig.configNames());
    }

    private Map<String, Object> client(String role, Set<String> names) {
        Map<String, Object> config = new HashMap<>(DEFAULTS);
        config.putAll(passedThrough);
        config.putAll(REQUIRED);
        config.keySet().removeIf(name -> !names.contains(name) && isKnown(name));
        config.put("bootstrap.servers", brokers);
        config.put("client.id", passedThrough.getOrDefault("client.id", "ibid") + "-" + role);
        return config;
    }

    private static boolean isKnown(String name) {
        return ProducerConfig.configNames().contains(name)
                || ConsumerConfig.configNames().contains(name)
                || AdminClientConfig.configNames().contains(name);
    }

    /** Returns only the brokers, because the other settings may hold passwords. */
    @Override
    public String toString() {
        return brokers;
    }
}
