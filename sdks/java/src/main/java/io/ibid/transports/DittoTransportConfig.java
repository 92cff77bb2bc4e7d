package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Specifies how a peer connects to others, and how it accepts their connections. A new configuration enables neither.
 * Not thread-safe; a database keeps its own copy.
 */
public final class DittoTransportConfig {
    private DittoPeerToPeer peerToPeer = new DittoPeerToPeer();
    private DittoConnect connect = new DittoConnect();
    private DittoListen listen = new DittoListen();
    private DittoGlobalConfig global = new DittoGlobalConfig();

    /** Returns the settings of the transports that discover peers. */
    public DittoPeerToPeer getPeerToPeer() {
        return peerToPeer;
    }

    /** Replaces {@link #getPeerToPeer()}. */
    public void setPeerToPeer(DittoPeerToPeer peerToPeer) {
        this.peerToPeer = Objects.requireNonNull(peerToPeer, "peerToPeer");
    }

    /** Returns the addresses to stay connected to. */
    public DittoConnect getConnect() {
        return connect;
    }

    /** Replaces {@link #getConnect()}. */
    public void setConnect(DittoConnect connect) {
        this.connect = Objects.requireNonNull(connect, "connect");
    }

    /** Returns the ports that accept connections. */
    public DittoListen getListen() {
        return listen;
    }

    /** Replaces {@link #getListen()}. */
    public void setListen(DittoListen listen) {
        this.listen = Objects.requireNonNull(listen, "listen");
    }

    /** Returns the settings for all transports. */
    public DittoGlobalConfig getGlobal() {
        return global;
    }

    /** Replaces {@link #getGlobal()}. */
    public void setGlobal(DittoGlobalConfig global) {
        this.global = Objects.requireNonNull(global, "global");
    }

    /** Turns Bluetooth LE, LAN and Wi-Fi Aware on. */
    public void enableAllPeerToPeer() {
        setAllPeerToPeerEnabled(true);
    }

    /** Turns Bluetooth LE, LAN and Wi-Fi Aware on or off. */
    public void setAllPeerToPeerEnabled(boolean on) {
        peerToPeer.setAllEnabled(on);
    }

    /**
     * Returns the configuration that a database starts with, in which all transports that discover peers are enabled.
     */
    public static DittoTransportConfig standard() {
        DittoTransportConfig standard = new DittoTransportConfig();
        standard.enableAllPeerToPeer();
        return standard;
    }

    /** Returns a builder that starts from a copy of this configuration. */
    public Builder toBuilder() {
        return new Builder(copy());
    }

    /** Returns a deep copy. */
    public DittoTransportConfig copy() {
        DittoTransportConfig copy = new DittoTransportConfig();
        copy.peerToPeer = peerToPeer.copy();
        copy.connect = connect.copy();
        copy.listen = listen.copy();
        copy.global = global.copy();
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoTransportConfig that
                && peerToPeer.equals(that.peerToPeer)
                && connect.equals(that.connect)
                && listen.equals(that.listen)
                && global.equals(that.global);
    }

    @Override
    public int hashCode() {
        return Objects.hash(peerToPeer, connect, listen, global);
    }

    @Override
    public String toString() {
        return "DittoTransportConfig[peerToPeer=" + peerToPeer + ", connect=" + connect + ", listen=" + listen
                + ", global=" + global + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoTransportConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoTransportConfig());
        }

        Builder(DittoTransportConfig config) {
            this.config = config;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoPeerToPeer.Builder peerToPeer() {
            return new DittoPeerToPeer.Builder(config.peerToPeer);
        }

        /** The same as {@link #peerToPeer()}. */
        public DittoPeerToPeer.Builder getPeerToPeer() {
            return peerToPeer();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder peerToPeer(UpdatePeerToPeer update) {
            update.update(peerToPeer());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setPeerToPeer(DittoPeerToPeer peerToPeer) {
            config.setPeerToPeer(peerToPeer.copy());
            return this;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoConnect.Builder connect() {
            return new DittoConnect.Builder(config.connect);
        }

        /** The same as {@link #connect()}. */
        public DittoConnect.Builder getConnect() {
            return connect();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder connect(UpdateConnect update) {
            update.update(connect());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setConnect(DittoConnect connect) {
            config.setConnect(connect.copy());
            return this;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoListen.Builder listen() {
            return new DittoListen.Builder(config.listen);
        }

        /** The same as {@link #listen()}. */
        public DittoListen.Builder getListen() {
            return listen();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder listen(UpdateListen update) {
            update.update(listen());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setListen(DittoListen listen) {
            config.setListen(listen.copy());
            return this;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoGlobalConfig.Builder global() {
            return new DittoGlobalConfig.Builder(config.global);
        }

        /** The same as {@link #global()}. */
        public DittoGlobalConfig.Builder getGlobal() {
            return global();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder global(UpdateGlobal update) {
            update.update(global());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setGlobal(DittoGlobalConfig global) {
            config.setGlobal(global.copy());
            return this;
        }

        /** Turns Bluetooth LE, LAN and Wi-Fi Aware on. */
        public Builder enableAllPeerToPeer() {
            return setAllPeerToPeerEnabled(true);
        }

        /** Turns Bluetooth LE, LAN and Wi-Fi Aware on or off. */
        public Builder setAllPeerToPeerEnabled(boolean on) {
            config.setAllPeerToPeerEnabled(on);
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoTransportConfig build() {
            return config.copy();
        }

        /** Edits {@link DittoPeerToPeer}. */
        @FunctionalInterface
        public interface UpdatePeerToPeer {
            void update(DittoPeerToPeer.Builder peerToPeer);
        }

        /** Edits {@link DittoConnect}. */
        @FunctionalInterface
        public interface UpdateConnect {
            void update(DittoConnect.Builder connect);
        }

        /** Edits {@link DittoListen}. */
        @FunctionalInterface
        public interface UpdateListen {
            void update(DittoListen.Builder listen);
        }

        /** Edits {@link DittoGlobalConfig}. */
        @FunctionalInterface
        public interface UpdateGlobal {
            void update(DittoGlobalConfig.Builder global);
        }
    }
}
