package io.ibid.web.disk;

import io.ibid.core.store.image.Residence;

/** The files of one database, which the host has created, locked and opened. The host also closes them. */
public interface HostFiles {
    String PAGES = "ibid_pages";
    String CATALOG_A = "ibid_catalog-a";
    String CATALOG_B = "ibid_catalog-b";

    /** @param name one of the three constants */
    HostFile file(String name);

    /** Returns the name of the folder, for error messages. */
    String path();

    /** Returns {@code opfs}, {@code files} or {@code memory}. */
    String kind();

    Residence residence();

    /** Returns whether the folder is known to have held a database, whatever the files hold now. */
    default boolean wasUsed() {
        return false;
    }

    /** Calls back, now or later, unless the files are deleted. In that case the host ends the engine. */
    default void confirmExistence(Runnable confirmed) {
        confirmed.run();
    }
}
