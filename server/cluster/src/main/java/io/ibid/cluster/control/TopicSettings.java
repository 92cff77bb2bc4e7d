package io.ibid.cluster.control;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of a topic, and the checks for settings that could lose data.
 *
 * @param config the effective configuration, including the brokers' defaults
 */
record TopicSettings(int replicas, Map<String, String> config) {
    /** The default of Kafka's producers, which is twice the size of a fragment. */
    private static final long MESSAGE_BYTES = 1 << 20;

    /**
     * Returns the settings of a new topic. Every setting that matters is explicit, so that the brokers' defaults do not
     * apply.
     */
    static TopicSettings forNewTopic(int replicas) {
        Map<String, String> config = new HashMap<>(Map.of(
                "cleanup.policy", "delete",
                "retention.ms", "-1",
                "retention.bytes", "-1",
                "unclean.leader.election.enable", "false",
                "min.insync.replicas", String.valueOf(Math.min(replicas, 2)),
                "max.message.bytes", String.valueOf(2 * MESSAGE_BYTES),
                // Sealed records do not compress.
                "compression.type", "producer",
                // Otherwise brokers reject the timestamps of a server whose clock is wrong.
                "message.timestamp.type", "LogAppendTime",
                // Trimming frees disk space only in whole segments.
                "segment.bytes", String.valueOf(128 << 20)));
        if (replicas == 1) {
            // Kafka relies on replicas instead of fsync, so a single replica must fsync each record.
            config.put("flush.messages", "1");
        }
        return new TopicSettings(replicas, config);
    }

    /** A setting that could lose data. */
    record Fault(String risk, String remedy) {
        @Override
        public String toString() {
            return risk + " (" + remedy + ")";
        }
    }

    /** Returns the settings that are unsafe with any number of brokers. */
    List<Fault> faults() {
        List<Fault> faults = new ArrayList<>();

        require(faults, "cleanup.policy", "delete", "lets compaction remove records");
        require(faults, "retention.ms", "-1", "deletes old records");
        require(faults, "retention.bytes", "-1", "deletes old records");
        long messageBytes = number("max.message.bytes", MESSAGE_BYTES);
        if (messageBytes < MESSAGE_BYTES) {
            faults.add(new Fault(
                    "max.message.bytes=" + messageBytes + " rejects large writes",
                    "set it to " + MESSAGE_BYTES + " or more"));
        }
        return faults;
    }

    /** Returns the settings that lose acknowledged writes when one broker is lost. */
    List<Fault> replicationFaults() {
        List<Fault> faults = new ArrayList<>();
        if (replicas < 2) {
            faults.add(new Fault("replication.factor=1 keeps one copy", "add replicas with kafka-reassign-partitions"));
        }
        if (number("min.insync.replicas", 2) < 2) {
            faults.add(new Fault("min.insync.replicas=1 acknowledges a write that only one broker has", "set it to 2"));
        }
        require(faults, "unclean.leader.election.enable", "false", "lets a broker lead that lacks records");
        return faults;
    }

    /**
     * Adds a fault if the setting has an unsafe value. A missing setting passes, because other services that speak
     * Kafka's protocol may lack it.
     */
    private void require(List<Fault> faults, String name, String safe, String effect) {
        String value = config.getOrDefault(name, safe);
        if (!value.equals(safe)) {
            faults.add(new Fault(name + "=" + value + " " + effect, "set it to " + safe));
        }
    }

    private long number(String name, long absent) {
        String value = config.get(name);
        return value == null ? absent : Long.parseLong(value);
    }
}
