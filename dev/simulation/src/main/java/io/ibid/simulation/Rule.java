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
    LWWDROP(Invariants.DOCUMENTS),
    NOREAP(Invariants.DOCUMENTS),
    NOZERO(Invariants.DOCUMENTS),
    NOMEM(Invariants.DOCUMENTS),
    EXISTUPD(Invariants.DOCUMENTS),
    HIDEINSERT(Invariants.DOCUMENTS),
    INITDOT(Invariants.DOCUMENTS),
    INITUNDEL(Invariants.DOCUMENTS),
    INITZERO(Invariants.DOCUMENTS),
    ONETYPE(Invariants.DOCUMENTS),
    ARRIVAL(Invariants.DOCUMENTS),
    ONEACTOR(Invariants.DOCUMENTS),
    PROGRESSIVE(Invariants.ORDER),
    NOFLOOR(Invariants.ORDER),
    NODEPART(Invariants.ORDER),
    SPLITBACKFILL(Invariants.ORDER),
    AMNESIA(Invariants.ORDER),
    NOTAG(Invariants.ORDER),
    TAGCUT(Invariants.ORDER),
    NEEDLOST(Invariants.ORDER),
    NOBASELINE(Invariants.ORDER),
    PROGLANE(Invariants.ORDER),
    PROGMULTI(Invariants.ORDER),
    DIRTYCUT(Invariants.ORDER),
    SPLITLANE(Invariants.ORDER),
    HALFUNIT(Invariants.WHOLE),
    OBSEARLY(Invariants.WHOLE),
    SKIP_REPAIRS(Invariants.AGREEMENT),
    DROP_QUEUED_REPAIRS(Invariants.AGREEMENT),
    OLDTOKEN(Invariants.AGREEMENT),
    NOANCHOR(Invariants.AGREEMENT),
    ANCHORACK(Invariants.AGREEMENT),
    NOFORGET(Invariants.AGREEMENT),
    NOHELD(Invariants.AGREEMENT),
    LAZYLOST(Invariants.AGREEMENT),
    RECONCOUNT(Invariants.AGREEMENT),
    TOKENAHEAD(Invariants.TOKENS),
    NOCHAIN(Invariants.TOKENS),
    NOLEASE(Invariants.DOTS),
    EARLYSEND(Invariants.DURABLE),
    EARLYACK(Invariants.DURABLE),
    SAMEACK(Invariants.DURABLE),
    REPAIR_OUT_OF_SCOPE(Invariants.FORBIDDEN),
    NOSCOPE(Invariants.FORBIDDEN),
    NOPERM(Invariants.FORBIDDEN),
    NOWRITE(Invariants.FORBIDDEN),
    NOREVOKE(Invariants.FORBIDDEN),
    NO_CUSTODY(Invariants.EVICTIONS),
    NOCREDIT(Invariants.BOUNDS),
    NOLIMIT(Invariants.BOUNDS),
    BADDOT(Invariants.BOUNDS),
    APPLYCLOCK(Invariants.REPLICAS),
    UNGATEDSEND(Invariants.MEMBERSHIP),
    UNGATEDWRITE(Invariants.MEMBERSHIP),
    KEEP_SELF_GRANTS(Invariants.MEMBERSHIP),
    WRITE_LOGGED_OUT(Invariants.MEMBERSHIP),
    CREDENTIAL_ONLY(Invariants.MEMBERSHIP),
    NOFENCE(Invariants.FAILOVER);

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
                                        .filter(rule ->
                                                rule.group == group || (rule == AMNESIA && group == Invariants.DOTS))
                                        .map(Rule::text)
                                        .toList())))
                .toList();
    }
}
