package io.ibid.core.membership;

import static io.ibid.core.membership.Placeholders.invalid;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.Row;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Permissions whose rules contain placeholders: {@code _id.shop == {{shop}}} for a claim of an issuer's token, or
 * {@code _id.job IN {{mine}}} for a set, which is a query on the server's documents. A set hides a claim of the same
 * name. The template keeps claims as data, and {@link Placeholders} fills in both kinds together. Immutable.
 */
public final class PermissionsTemplate {
    private static final String SETS = "sets";

    private final Value.Struct source;
    private final List<SetDefinition> sets;
    private final TemplateCheck check;
    private final ClaimValues claims;

    /** These two are computed at their first use. Racing threads compute equal ones. */
    private volatile @Nullable Permissions withSetParameters;

    private volatile int bytesWithEmptySets;

    private PermissionsTemplate(
            Value.Struct source, List<SetDefinition> sets, TemplateCheck check, Value.Struct claims) {
        this.source = source;
        this.sets = sets;
        this.check = check;
        this.claims = new ClaimValues(claims, check.requiredClaims());
    }

    /** Returns whether the permissions have the field {@code sets}, which {@link Permissions#parse} rejects. */
    public static boolean namesSets(Value.Struct permissions) {
        return !(permissions.get(SETS) instanceof Value.Missing);
    }

    /**
     * Validates a template, which has no claims yet.
     *
     * @throws IbidException if a set is invalid, a placeholder is misplaced, or the permissions would be invalid
     *     whatever the values
     */
    public static PermissionsTemplate parse(Value.Struct permissions) {
        List<SetDefinition> sets = SetDefinition.parseAll(permissions.get(SETS));
        if (!sets.isEmpty()) {
            requireFitsToken(Placeholders.jsonBytes(permissions)); // bounds the sets before they are compiled
        }
        TemplateCheck check = new TemplateCheck(sets, rulesOf(permissions));
        return new PermissionsTemplate(permissions, sets, check, Value.Struct.EMPTY).requireFitsToken();
    }

    /** As {@link #parse}, where every placeholder must name a set. */
    public static PermissionsTemplate parseWithoutClaims(Value.Struct permissions) {
        PermissionsTemplate template = parse(permissions);
        TemplateCheck check = template.check;
        if (!check.claims().isEmpty()) {
            throw invalid("invalid permissions: "
                    + NearestName.unknown("set", check.claims().iterator().next(), check.setNames()));
        }
        return template;
    }

    /** @throws IbidException if {@link #toValue} did not return the value */
    public static PermissionsTemplate ofValue(Value.Struct value) {
        if (value.get("source") instanceof Value.Struct source && value.get("claims") instanceof Value.Struct claims) {
            return parse(source).withClaims(claims);
        }
        throw invalid("an encoded permissions template must have the objects source and claims");
    }

    private static Value.Struct rulesOf(Value.Struct source) {
        Value.Struct.Builder rules = Value.Struct.builder(source.size());
        for (int i = 0; i < source.size(); i++) {
            if (!source.name(i).equals(SETS)) {
                rules.put(source.name(i), source.value(i));
            }
        }
        return rules.build();
    }

    /** A token carries the template only if it has sets. */
    private PermissionsTemplate requireFitsToken() {
        requireFitsToken(hasSets() ? Placeholders.jsonBytes(toValue()) : 0);
        return this;
    }

    private static void requireFitsToken(int bytes) {
        if (TransportThreshold.PERMISSIONS_BYTES.isExceededBy(bytes)) {
            throw invalid(
                    "invalid permissions: their sets, rules and claims have " + bytes + " bytes, and the limit is "
                            + TransportThreshold.PERMISSIONS_BYTES.value() + "; use fewer or shorter ones");
        }
    }

    /**
     * Returns the template with those claims of a token that it uses.
     *
     * @throws IbidException if a claim is missing, has the wrong type, or is too large
     */
    public PermissionsTemplate withClaims(Value.Struct all) {
        PermissionsTemplate withAll = new PermissionsTemplate(source, sets, check, all);
        withAll.withEmptySets();
        sets.forEach(withAll::queryOf);
        Value.Struct.Builder used = Value.Struct.builder();
        check.claims().forEach(name -> used.put(name, ClaimValues.claim(all, name)));
        return new PermissionsTemplate(source, sets, check, used.build()).requireFitsToken();
    }

    /** Returns the names of the claims that the sets and rules use. */
    public List<String> claimNames() {
        return List.copyOf(check.claims());
    }

    /** Returns the collections that the sets read. */
    public SortedSet<String> collections() {
        return check.collections();
    }

    /** Returns whether two versions of a document differ in a field that a set reads. */
    public boolean readsDifference(String collection, Row a, Row b) {
        return SetQuery.differIn(check.readOf(collection), a, b);
    }

    /** Returns whether a set reads this top-level field of the collection, or a part of it. */
    public boolean readsField(String collection, String name) {
        FieldUse read = check.readOf(collection);
        return read.whole()
                || read.paths().stream().anyMatch(path -> path.key(0).equals(name));
    }

    public boolean hasSets() {
        return !sets.isEmpty();
    }

    /** Returns the permissions of a user who is a member of nothing. Without sets, they are the only ones. */
    public Permissions withEmptySets() {
        return Permissions.parse(fill(set -> List.of()));
    }

    /** Returns the rules as a credential states them, with sorted lists. The values must fit into one. */
    public Permissions filledWith(SetMembers members) {
        return Permissions.parse(fill(set ->
                members.of(set).values().stream().sorted(ValueOrder.TOTAL).toList()));
    }

    /** Returns the rules with the claims filled in, and with each set as an empty parameter. */
    public Permissions withSetParameters() {
        Permissions known = withSetParameters;
        if (known == null) {
            known = compileWithSetParameters();
            withSetParameters = known;
        }
        return known;
    }

    /** Returns the size of the JSON of {@link #withEmptySets}. */
    int bytesWithEmptySets() {
        if (bytesWithEmptySets == 0) {
            bytesWithEmptySets = Placeholders.jsonBytes(fill(set -> List.of()));
        }
        return bytesWithEmptySets;
    }

    private Permissions compileWithSetParameters() {
        Placeholders.Values values =
                (name, isList) -> check.setNames().contains(name) ? Value.MISSING : claims.get(name, isList);
        return Permissions.parseWithSets(
                Placeholders.mapRules(rulesOf(source), rule -> Placeholders.fill(rule, values)));
    }

    /** Returns the sets and the unfilled rules, as {@link #parse} was given them. */
    public Value.Struct source() {
        return source;
    }

    /** Returns the form that a token carries. */
    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("source", source)
                .put("claims", claims.claims())
                .build();
    }

    List<SetDefinition> sets() {
        return sets;
    }

    String queryOf(SetDefinition set) {
        return Placeholders.fill(set.query(), claims);
    }

    /** Returns how often the rules name the set. */
    int uses(SetDefinition set) {
        return check.uses(set.name());
    }

    /** Returns the rules with the claims and the values of each set. */
    Value.Struct fill(Function<String, List<Value>> valuesOfSet) {
        Placeholders.Values values = (name, isList) ->
                check.setNames().contains(name) ? new Value.Array(valuesOfSet.apply(name)) : claims.get(name, isList);
        return Placeholders.mapRules(rulesOf(source), rule -> Placeholders.fill(rule, values));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PermissionsTemplate that && toValue().equals(that.toValue());
    }

    @Override
    public int hashCode() {
        return toValue().hashCode();
    }
}
