package io.ibid.simulation.population;

/** Who works at a peer, and with which rights. */
public record User(String name, Rights rights) {

    /** Servers, and all peers of a run without logins. */
    public static final User NOBODY = new User("", Rights.UNRESTRICTED);

    @Override
    public String toString() {
        return name + " " + rights;
    }
}
