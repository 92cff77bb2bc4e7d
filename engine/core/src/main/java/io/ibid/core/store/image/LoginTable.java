package io.ibid.core.store.image;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.UserMark;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The logins in a device's local state: the present user, and the former users who have left retained copies. Each user
 * has a small number, under which those copies are stored. The first user has 0, as does a store without any login.
 * Stateless.
 */
public final class LoginTable {
    /** The value of {@link User#loggedOutAt} for a user who has not logged out. */
    public static final long LOGGED_IN = Long.MAX_VALUE;

    /** The id under which a store retains work whose author a salvage has lost. No login has it. */
    public static final String UNKNOWN_USER = "<unknown user>";

    private static final String LOGIN = "login";
    private static final String USERS = "users";
    private static final String PRESENT = "user";
    private static final String LOST_CHANGE = "lost change to";
    private static final String USERS_LOST = "users lost at";
    private static final String PRESENT_SINCE = "user since";
    private static final String FORMER_WORK_DUE = "former work due";
    private static final String ERASURE_DUE = "erasure due";

    private static final String FORMER_RIGHTS = "former rights";
    private static final String FORMER_SET_RULES = "former set rules";
    private static final String RIGHTS_CHANGED = "rights since";
    private static final String READ_RULES = "read rules";

    private LoginTable() {}

    /**
     * A user who has logged in on this device.
     *
     * @param permissions those of the user's credential. With sets, only earlier releases read them
     * @param loggedOutAt the newest commit at the user's logout, or {@link #LOGGED_IN}
     * @param setRules the rules that name the user's {@linkplain SetTable sets}; null if the login has none
     */
    public record User(
            int number, String id, Value.Struct permissions, long loggedOutAt, Value.@Nullable Struct setRules) {
        public User(int number, String id, Value.Struct permissions, long loggedOutAt) {
            this(number, id, permissions, loggedOutAt, null);
        }

        /** Returns the rules of the user's full rights. */
        public Value.Struct rules() {
            return setRules == null ? permissions : setRules;
        }

        public SidePut put() {
            Value.Struct.Builder fields = Value.Struct.builder()
                    .put("id", Value.of(id))
                    .put("permissions", permissions)
                    .put("loggedOutAt", Value.of(loggedOutAt));
            if (setRules != null) {
                fields.put("setRules", setRules);
            }
            return LocalStateTable.put(USERS, Integer.toString(number), fields.build());
        }

        public SidePut removal() {
            return LocalStateTable.put(USERS, Integer.toString(number), null);
        }
    }

    /**
     * The read rules that are in force.
     *
     * @param since the commit at which they took effect
     * @param isSwept whether the documents that they forbid have been evicted
     * @param hidesFormerUser whether the unfinished sweep follows a change of user
     */
    public record ReadRules(Value rules, long since, boolean isSwept, boolean hidesFormerUser) {
        public ReadRules(Value rules, long since, boolean isSwept) {
            this(rules, since, isSwept, false);
        }

        public SidePut put() {
            Value fields = Value.Struct.builder()
                    .put("rules", rules)
                    .put("since", Value.of(since))
                    .put("swept", Value.of(isSwept))
                    .put("hidesFormerUser", Value.of(hidesFormerUser))
                    .build();
            return LocalStateTable.put(LOGIN, READ_RULES, fields);
        }
    }

    /** Returns whether the key is that of a user's entry. */
    public static boolean isOfUser(byte[] key) {
        return LocalStateTable.isIn(USERS, key);
    }

    /** Returns whether the key is that of the entry which each change of user writes. */
    public static boolean namesPresentUser(byte[] key) {
        return Arrays.equals(key, presentNumber(0).key());
    }

    /** Returns the key prefixes of all entries about logins. */
    public static List<byte[]> prefixes() {
        return List.of(
                LocalStateTable.prefix(LOGIN).toByteArray(),
                LocalStateTable.prefix(USERS).toByteArray());
    }

    // ---- users

    public static int presentNumber(Image image) {
        return presentNumber(image.snapshot());
    }

    public static int presentNumber(Snapshot snapshot) {
        return LocalStateTable.get(snapshot, LOGIN, PRESENT) instanceof Value.Int(long number)
                ? Math.toIntExact(number)
                : 0;
    }

    public static SidePut presentNumber(int number) {
        return LocalStateTable.put(LOGIN, PRESENT, Value.of(number));
    }

    /**
     * Returns the new user of a change of user that a salvage has lost, until that change is repeated. Otherwise
     * returns null.
     */
    public static @Nullable User lostChange(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, LOST_CHANGE) instanceof Value.Int(long number)
                ? user(image.snapshot(), Math.toIntExact(number))
                : null;
    }

    /** @param number null removes the entry */
    public static SidePut putLostChange(@Nullable Integer number) {
        return LocalStateTable.put(LOGIN, LOST_CHANGE, number == null ? null : Value.of(number.intValue()));
    }

    /**
     * Returns the commit up to which a salvage has left it uncertain who wrote, or null if there is none. The next
     * login assigns those commits to {@link #UNKNOWN_USER}, and removes the entry.
     */
    public static @Nullable Long usersLostAt(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, USERS_LOST) instanceof Value.Int(long commit)
                ? commit
                : null;
    }

    /** @param commit null removes the entry */
    public static SidePut putUsersLostAt(@Nullable Long commit) {
        return LocalStateTable.put(LOGIN, USERS_LOST, commit == null ? null : Value.of(commit.longValue()));
    }

    /** Returns the last commit of the users before the present one; 0 if there were none. */
    public static long presentSince(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, PRESENT_SINCE) instanceof Value.Int(long commit)
                ? commit
                : 0;
    }

    /** Returns the mark for the next writes, which only a device has whose user has replaced another one. */
    public static UserMark markOfPresentUser(Image image) {
        User user = LocalStateTable.get(image.snapshot(), LOGIN, PRESENT_SINCE) == null ? null : present(image);
        return user == null || user.loggedOutAt() != LOGGED_IN ? UserMark.NONE : UserMark.of(user.id());
    }

    /** Returns whether the present user has yet to be shown the readable work of former users. */
    public static boolean isFormerWorkDue(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, FORMER_WORK_DUE) != null;
    }

    public static SidePut putFormerWorkDue(boolean isDue) {
        return LocalStateTable.put(LOGIN, FORMER_WORK_DUE, isDue ? Value.TRUE : null);
    }

    /** Returns whether the files may still have dropped copies that the present login may not read. */
    public static boolean isErasureDue(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, ERASURE_DUE) != null;
    }

    public static SidePut putErasureDue(boolean isDue) {
        return LocalStateTable.put(LOGIN, ERASURE_DUE, isDue ? Value.TRUE : null);
    }

    public static SidePut presentSince(long commit) {
        return LocalStateTable.put(LOGIN, PRESENT_SINCE, Value.of(commit));
    }

    /**
     * Returns the write permissions of the earlier logins, or null if the store has only recorded that there were some.
     */
    public static @Nullable List<Value> formerRights(Image image) {
        if (LocalStateTable.get(image.snapshot(), LOGIN, FORMER_RIGHTS) instanceof Value.Array(List<Value> rights)) {
            return rights;
        }
        return LocalStateTable.get(image.snapshot(), LOGIN, RIGHTS_CHANGED) == null ? List.of() : null;
    }

    public static SidePut formerRights(Value.Array rights) {
        return LocalStateTable.put(LOGIN, FORMER_RIGHTS, rights);
    }

    /** Returns the write rules of the earlier logins with sets. */
    public static List<Value> formerSetRules(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, FORMER_SET_RULES) instanceof Value.Array(List<Value> rules)
                ? rules
                : List.of();
    }

    public static SidePut formerSetRules(Value.Array rules) {
        return LocalStateTable.put(LOGIN, FORMER_SET_RULES, rules);
    }

    /** Returns the user who has logged in last; null before the first login. */
    public static @Nullable User present(Image image) {
        return present(image.snapshot());
    }

    static @Nullable User present(Snapshot snapshot) {
        return user(snapshot, presentNumber(snapshot));
    }

    public static @Nullable User user(Snapshot snapshot, int number) {
        String name = Integer.toString(number);
        return user(name, LocalStateTable.get(snapshot, USERS, name));
    }

    /**
     * Returns whether the present user's work belongs to the one who is logged in. It does not after a logout, nor
     * while a change of user is unfinished. Before the first login, the work belongs to whoever uses the device.
     *
     * @param userId the user who is logged in, or null
     */
    public static boolean isPresent(Image image, @Nullable String userId) {
        User user = present(image);
        return lostChange(image) == null
                && usersLostAt(image) == null
                && (user == null || user.id().equals(userId));
    }

    /** Returns the full rights of the user who has logged in last, or all permissions before the first login. */
    public static Permissions presentPermissions(Image image) {
        User user = present(image);
        return user == null ? Permissions.ALL : permissionsOf(image, user);
    }

    /** Returns the full rights that a user has had last, or none if the store does not know that user. */
    public static Permissions permissionsOf(Image image, int userNumber) {
        User user = user(image.snapshot(), userNumber);
        return user == null ? Permissions.NONE : permissionsOf(image, user);
    }

    public static Permissions permissionsOf(Image image, User user) {
        boolean hasSets = user.setRules() != null;
        Permissions rules = image.rights().compile(user.rules(), hasSets);
        return hasSets
                ? rules.withMembers(SetTable.members(image, user.number()).members())
                : rules;
    }

    /** Returns the present user, and the former ones who had retained copies or valid permits at the last change of user. */
    public static List<User> users(Image image) {
        List<User> users = new ArrayList<>();
        LocalStateTable.list(image.snapshot(), USERS).forEach((name, stored) -> {
            User user = user(name, stored);
            if (user != null) {
                users.add(user);
            }
        });
        return users;
    }

    private static @Nullable User user(String name, @Nullable Value stored) {
        return stored instanceof Value.Struct fields
                        && fields.get("id") instanceof Value.Text(String id)
                        && fields.get("permissions") instanceof Value.Struct permissions
                        && fields.get("loggedOutAt") instanceof Value.Int(long loggedOutAt)
                ? new User(
                        Integer.parseInt(name),
                        id,
                        permissions,
                        loggedOutAt,
                        fields.get("setRules") instanceof Value.Struct rules ? rules : null)
                : null;
    }

    // ---- read rules

    public static @Nullable ReadRules readRules(Image image) {
        return LocalStateTable.get(image.snapshot(), LOGIN, READ_RULES) instanceof Value.Struct fields
                        && fields.get("since") instanceof Value.Int(long since)
                ? new ReadRules(
                        fields.get("rules"),
                        since,
                        fields.get("swept").equals(Value.TRUE),
                        fields.get("hidesFormerUser").equals(Value.TRUE))
                : null;
    }
}
