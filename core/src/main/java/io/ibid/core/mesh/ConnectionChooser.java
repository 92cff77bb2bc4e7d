package io.ibid.core.mesh;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Connects to discovered peers. Loop only, except for {@link #statuses}. */
public final class ConnectionChooser {
    private final Consumer<String> connect;
    private final Consumer<String> disconnect;
    private final SortedMap<String, List<Candidate>> bySource = new TreeMap<>();
    private SortedSet<String> dialed = new TreeSet<>();
    private volatile List<CandidateStatus> statuses = List.of();
    private volatile long syncGroup;

    public ConnectionChooser(Consumer<String> connect, Consumer<String> disconnect) {
        this.connect = connect;
        this.disconnect = disconnect;
    }

    /** Replaces the candidates that this source has reported. */
    public void setCandidates(String source, List<Candidate> candidates) {
        bySource.put(source, candidates);
        List<CandidateStatus> all = new ArrayList<>();
        SortedSet<String> addresses = new TreeSet<>();
        bySource.forEach((name, reported) -> reported.forEach(candidate -> {
            all.add(new CandidateStatus(name, candidate, null, CandidateStatus.State.PENDING, "", ""));
            addresses.add(candidate.addresses().getFirst());
        }));
        dialed.stream().filter(address -> !addresses.contains(address)).forEach(disconnect);
        addresses.forEach(connect);
        dialed = addresses;
        statuses = List.copyOf(all);
    }

    public void setSyncGroup(long group) {
        syncGroup = group;
    }

    /** Any thread. */
    public long syncGroup() {
        return syncGroup;
    }

    /** Any thread. */
    public List<CandidateStatus> statuses() {
        return statuses;
    }
}
