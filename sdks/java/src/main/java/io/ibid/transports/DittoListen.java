package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ports on which a peer accepts connections. All are disabled by default. Not thread-safe; a database keeps its own
 * copy.
 */
public final class DittoListen {
    private DittoTcpListenConfig tcp = new DittoTcpListenConfig();
    private DittoHttpListenConfig http = new DittoHttpListenConfig();

    /** Returns the settings of the TCP listener. */
    public DittoTcpListenConfig getTcp() {
        return tcp;
    }

    /** Replaces {@link #getTcp()}. */
    public void setTcp(DittoTcpListenConfig tcp) {
        this.tcp = Objects.requireNonNull(tcp, "tcp");
    }

    /** Returns the settings of the listener for HTTP and WebSocket. */
    public DittoHttpListenConfig getHttp() {
        return http;
    }

    /** Replaces {@link #getHttp()}. */
    public void setHttp(DittoHttpListenConfig http) {
        this.http = Objects.requireNonNull(http, "http");
    }

    /** Returns a deep copy. */
    DittoListen copy() {
        DittoListen copy = new DittoListen();
        copy.tcp = tcp.copy();
        copy.http = http.copy();
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoListen that && tcp.equals(that.tcp) && http.equals(that.http);
    }

    @Override
    public int hashCode() {
        return Objects.hash(tcp, http);
    }

    @Override
    public String toString() {
        return "DittoListen[tcp=" + tcp + ", http=" + http + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoListen config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoListen());
        }

        Builder(DittoListen config) {
            this.config = config;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoTcpListenConfig.Builder tcp() {
            return new DittoTcpListenConfig.Builder(config.tcp);
        }

        /** The same as {@link #tcp()}. */
        public DittoTcpListenConfig.Builder getTcp() {
            return tcp();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder tcp(UpdateTcpListenConfig update) {
            update.update(tcp());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setTcp(DittoTcpListenConfig tcp) {
            config.setTcp(tcp.copy());
            return this;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoHttpListenConfig.Builder http() {
            return new DittoHttpListenConfig.Builder(config.http);
        }

        /** The same as {@link #http()}. */
        public DittoHttpListenConfig.Builder getHttp() {
            return http();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder http(UpdateHttpListenConfig update) {
            update.update(http());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setHttp(DittoHttpListenConfig http) {
            config.setHttp(http.copy());
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoListen build() {
            return config.copy();
        }

        /** Edits {@link DittoTcpListenConfig}. */
        @FunctionalInterface
        public interface UpdateTcpListenConfig {
            void update(DittoTcpListenConfig.Builder tcp);
        }

        /** Edits {@link DittoHttpListenConfig}. */
        @FunctionalInterface
        public interface UpdateHttpListenConfig {
            void update(DittoHttpListenConfig.Builder http);
        }
    }
}
