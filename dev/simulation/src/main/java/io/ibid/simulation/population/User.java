package io.ibid.simulation.population;

/** The user of a peer, with that user's rights. */
public record User(String name, Rights rights) {

    /** The user of servers, and of all peers in a run without logins. */
    public static final User NOBODY = new User("", Rights.UNRESTRICTED);

    @Override
    public String toString() {
        return name + " " + rights;
    }
}
