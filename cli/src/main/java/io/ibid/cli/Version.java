package io.ibid.cli;

import io.ibid.runtime.version.Release;
import picocli.CommandLine.IVersionProvider;

/** The output of {@code --version}: Ibid's version, the commit that it was built from, and the JVM's version. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"ibid " + Release.VERSION, "commit " + Release.commit(), "Java " + Runtime.version()};
    }
}
