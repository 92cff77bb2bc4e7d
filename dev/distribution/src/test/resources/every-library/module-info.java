module app {
    requires ibid.server;
    requires java.net.http;

    opens app to
            com.fasterxml.jackson.databind;
}
