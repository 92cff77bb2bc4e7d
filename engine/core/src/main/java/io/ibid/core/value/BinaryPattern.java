package io.ibid.core.value;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tests the tags and the names of a value in the binary form, without decoding it. Immutable. */
public final class BinaryPattern {
    /** Matches no value. */
    public static final BinaryPattern NOTHING = of(List.of());

    public static final BinaryPattern ANYTHING = of(List.of(Tag.values()));

    /** A named entry of a struct or a map. */
    public record Member(String name, BinaryPattern pattern, boolean required) {}

    /** One bit for each permitted tag. */
    private final int tags;

    /** Sorted as stored names are. */
    private final Member[] members;

    private final byte[][] names;
    private final int required;

    /** The pattern of elements, and of fields that are not among the members; null if contents are not tested. */
    private final @Nullable BinaryPattern others;

    private final Predicate<Value> tokens;

    private BinaryPattern(
            List<Tag> permitted, List<Member> named, @Nullable BinaryPattern others, Predicate<Value> tokens) {
        this.tokens = tokens;
        int bits = 0;
        for (Tag tag : permitted) {
            bits |= 1 << tag.ordinal();
        }
        this.tags = bits;
        this.others = others;
        members = named.toArray(new Member[0]);
        Arrays.sort(members, (a, b) -> ValueOrder.compareKeys(a.name, b.name));
        names = new byte[members.length][];
        for (int i = 0; i < names.length; i++) {
            names[i] = members[i].name.getBytes(StandardCharsets.UTF_8);
        }
        required = (int) named.stream().filter(Member::required).count();
    }

    /** Matches the values with these tags, whatever they contain. */
    public static BinaryPattern of(List<Tag> tags) {
        return new BinaryPattern(tags, List.of(), null, token -> true);
    }

    /** Matches the values with these tags whose members match their patterns, and all other entries {@code others}. */
    public static BinaryPattern of(List<Tag> tags, List<Member> members, BinaryPattern others) {
        return new BinaryPattern(tags, members, others, token -> true);
    }

    /** Matches the scalars with these tags, and the attachments whose decoded token passes a test. */
    public static BinaryPattern ofTokens(List<Tag> tags, Predicate<Value> test) {
        return new BinaryPattern(tags, List.of(), NOTHING, test);
    }

    public boolean matches(View value) {
        return matches(value.buffer(), value.start(), value.end());
    }

    private boolean matches(byte[] bytes, int at, int limit) {
        int tag = BinaryLayout.tagByte(bytes, at, limit) & BinaryLayout.TAG_MASK;
        return (tags & (1 << tag)) != 0 && (others == null || contentsMatch(tag, bytes, at, limit, others));
    }

    private boolean contentsMatch(int tag, byte[] bytes, int at, int limit, BinaryPattern rest) {
        return switch (Tag.BY_NUMBER[tag]) {
            case ARRAY -> elementsMatch(bytes, at, limit, rest);
            case STRUCT, MAP -> fieldsMatch(bytes, at, limit, rest);
            case ATTACHMENT -> tokens.test(View.within(bytes, at, limit).toValue());
            default -> true;
        };
    }

    private static boolean elementsMatch(byte[] bytes, int at, int limit, BinaryPattern pattern) {
        long head = BinaryLayout.table(bytes, at, limit);
        int count = (int) head;
        int width = (bytes[at] >> BinaryLayout.WIDTH_SHIFT) & 3;
        for (int i = 0; i < count; i++) {
            long entry = BinaryLayout.entry(bytes, BinaryLayout.start(head), count, width, i, limit);
            if (!pattern.matches(bytes, BinaryLayout.start(entry), BinaryLayout.end(entry))) {
                return false;
            }
        }
        return true;
    }

    /** Merges the sorted fields with the sorted members. */
    private boolean fieldsMatch(byte[] bytes, int at, int limit, BinaryPattern rest) {
        long head = BinaryLayout.table(bytes, at, limit);
        int count = (int) head;
        int width = (bytes[at] >> BinaryLayout.WIDTH_SHIFT) & 3;
        int next = 0;
        int lacking = required;
        for (int i = 0; i < count; i++) {
            long entry = BinaryLayout.entry(bytes, BinaryLayout.start(head), count, width, i, limit);
            int end = BinaryLayout.end(entry);
            long name = BinaryLayout.number(bytes, BinaryLayout.start(entry), end);
            int from = BinaryLayout.start(name);
            int length = (int) name;
            if (length >= end - from) {
                throw BinaryLayout.damaged("invalid entry name", from);
            }
            int order = 1;
            while (next < names.length && (order = compare(names[next], bytes, from, length)) < 0) {
                next++;
            }
            BinaryPattern pattern = rest;
            if (order == 0) {
                Member member = members[next++];
                pattern = member.pattern;
                lacking -= member.required ? 1 : 0;
            }
            if (!pattern.matches(bytes, from + length, end)) {
                return false;
            }
        }
        return lacking == 0;
    }

    private static int compare(byte[] name, byte[] bytes, int from, int length) {
        return Arrays.compareUnsigned(name, 0, name.length, bytes, from, from + length);
    }
}
