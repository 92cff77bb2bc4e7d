package io.ibid.simulation;

import io.ibid.core.threshold.Ablation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The protocol rules that a run can disable, to test the oracles. Each rule names the invariants that should fail first
 * without it.
 */
public enum Rule {
    DROP_LOSING_SIBLINGS(Invariants.DOCUMENTS),
    PURGE_WITHOUT_RECORD(Invariants.DOCUMENTS),
    INCREMENT_OPENS_EPOCH(Invariants.DOCUMENTS),
    REMOVAL_FORGETS_EPOCH(Invariants.DOCUMENTS),
    UPDATE_WRITES_EXIST(Invariants.DOCUMENTS),
    INSERT_KEEPS_HIDDEN_CELLS(Invariants.DOCUMENTS),
    INITIAL_TAKES_FRESH_DOT(Invariants.DOCUMENTS),
    INITIAL_OVER_TOMBSTONE(Invariants.DOCUMENTS),
    INITIAL_ZERO_OPENS_EPOCH(Invariants.DOCUMENTS),
    ONE_SLOT_FOR_ALL_TYPES(Invariants.DOCUMENTS),
    SHOW_LAST_ARRIVED_TYPE(Invariants.DOCUMENTS),
    ONE_ACTOR_PER_STORE(Invariants.DOCUMENTS),
    SHOW_CHUNKS_BEFORE_CUT(Invariants.ORDER),
    SKIP_FLOOR_CHECK(Invariants.ORDER),
    SKIP_DEPARTURES(Invariants.ORDER),
    CUT_BEFORE_CATCH_UP(Invariants.ORDER),
    KEEP_ACTOR_AFTER_EVICT(Invariants.ORDER),
    IGNORE_WIDER_FILTER(Invariants.ORDER),
    RESUME_AFTER_FILTER_CHANGE(Invariants.ORDER),
    RESUME_DROPS_NEEDED(Invariants.ORDER),
    RESUME_IN_COMMIT_ORDER(Invariants.ORDER),
    EARLY_ROWS_BEFORE_LIVE_LANE(Invariants.ORDER),
    EARLY_ROWS_FROM_EVERY_SENDER(Invariants.ORDER),
    RELAY_DURING_EARLY_ROWS(Invariants.ORDER),
    BACKFILL_BEFORE_LIVE_LANE(Invariants.ORDER),
    UNIT_IN_TWO_COMMITS(Invariants.WHOLE),
    OBSERVE_BEFORE_FSYNC(Invariants.WHOLE),
    SKIP_REPAIRS(Invariants.AGREEMENT),
    DROP_QUEUED_REPAIRS(Invariants.AGREEMENT),
    KEEP_EXPIRED_RESUME_TOKENS(Invariants.AGREEMENT),
    PURGE_BEFORE_DELIVERY(Invariants.AGREEMENT),
    WITHHELD_COUNTS_AS_DELIVERED(Invariants.AGREEMENT),
    UNREPORTED_EVICTIONS(Invariants.AGREEMENT),
    SKIP_HELD_INQUIRY(Invariants.AGREEMENT),
    DIGEST_COUNTS_AS_CHANGE(Invariants.AGREEMENT),
    RECONCILE_BY_COUNT(Invariants.AGREEMENT),
    RESUME_TOKEN_BEFORE_DATA(Invariants.TOKENS),
    SKIP_COMMIT_CHAIN_CHECK(Invariants.TOKENS),
    IGNORE_CLOCK_LEASE(Invariants.DOTS),
    SEND_BEFORE_FSYNC(Invariants.DURABLE),
    ACK_BEFORE_FSYNC(Invariants.DURABLE),
    ACK_NO_OP_BEFORE_FSYNC(Invariants.DURABLE),
    REPAIR_OUT_OF_SCOPE(Invariants.FORBIDDEN),
    IGNORE_SCOPES(Invariants.FORBIDDEN),
    IGNORE_READ_RIGHTS(Invariants.FORBIDDEN),
    IGNORE_WRITE_RIGHTS(Invariants.FORBIDDEN),
    KEEP_AFTER_RIGHT_ENDS(Invariants.FORBIDDEN),
    NO_CUSTODY(Invariants.EVICTIONS),
    IGNORE_CREDIT(Invariants.BOUNDS),
    CHECK_SIZE_AFTER_ARRIVAL(Invariants.BOUNDS),
    ACCEPT_UNCOVERED_CELLS(Invariants.BOUNDS),
    READ_CLOCK_WHEN_APPLYING(Invariants.REPLICAS),
    SEND_WITH_STALE_SETS(Invariants.MEMBERSHIP),
    WRITE_WITH_STALE_SETS(Invariants.MEMBERSHIP),
    KEEP_SELF_GRANTS(Invariants.MEMBERSHIP),
    WRITE_LOGGED_OUT(Invariants.MEMBERSHIP),
    CREDENTIAL_ONLY(Invariants.MEMBERSHIP),
    IGNORE_DEPOSING_CLAIM(Invariants.FAILOVER);

    /** A group of related invariants. */
    private enum Invariants {
        DOCUMENTS("I1, I13 and the tables of documents"),
        ORDER("I2"),
        WHOLE("I3, I-OBS"),
        AGREEMENT("I4, I5"),
        TOKENS("I6"),
        DOTS("I7"),
        DURABLE("I8, I9"),
        FORBIDDEN("I10"),
        BOUNDS("I11, I12"),
        REPLICAS("I14"),
        EVICTIONS("I15"),
        MEMBERSHIP("M1 to M8, with --teams"),
        FAILOVER("C1 to C6, with --cluster");

        private final String names;

        Invariants(String names) {
            this.names = names;
        }
    }

    private final Invariants group;

    Rule(Invariants group) {
        this.group = group;
    }

    /** Returns the rule's name on the command line. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the rule with this command-line name. */
    public static Optional<Rule> of(String text) {
        return Arrays.stream(values()).filter(rule -> rule.text().equals(text)).findFirst();
    }

    /** Whether only a {@link TeamRun} can miss the rule. */
    public boolean needsTeams() {
        return group == Invariants.MEMBERSHIP;
    }

    /** Returns the switch that disables the rule. */
    public Ablation ablation() {
        return Ablation.valueOf(name());
    }

    /** Returns a table with one line for each group of invariants, which lists the rules of that group. */
    public static List<String> table() {
        return Arrays.stream(Invariants.values())
                .map(group -> String.format(
                        Locale.ROOT,
                        "%-36s%s",
                        group.names,
                        String.join(
                                ", ",
                                Arrays.stream(values())
                                        .filter(rule -> rule.group == group
                                                || (rule == KEEP_ACTOR_AFTER_EVICT && group == Invariants.DOTS))
                                        .map(Rule::text)
                                        .toList())))
                .toList();
    }
}
