package io.ibid.server;

import java.util.List;
import java.util.regex.Pattern;

/** What a path stands for. */
sealed interface Route {

    /** {@code /api/v4/store/execute} (strict) and {@code /api/v5/store/execute}, also behind a database id. */
    record Execute(boolean strict) implements Route {}

    /** {@code /api/v4/sync/remote_execute} and {@code /api/v5/sync/remote_execute}, likewise. */
    record RemoteExecute(boolean strict) implements Route {}

    /** {@code /api/v4/attachments/ID}. */
    record Attachment(String id) implements Route {}

    /** {@code /api/v4/attachments/upload}. */
    record AttachmentUpload() implements Route {}

    /** {@code /health}. */
    record Health() implements Route {}

    record Unknown(String reason) implements Route {}

    /** The scheme and host with which a request line in absolute form begins. */
    Pattern ORIGIN = Pattern.compile("(?i)^https?://[^/]*/?");

    static Route of(String target, String databaseId) {
        String path = target.startsWith("/") ? target : ORIGIN.matcher(target).replaceFirst("/");
        if (path.equals("/_ditto")) {
            return new Unknown(
                    "nothing is served at /_ditto without a WebSocket upgrade; a proxy must pass on the headers Upgrade and Connection");
        }
        List<String> segments = List.of(path.substring(1).split("/", -1));
        if (segments.equals(List.of("health"))) {
            return new Health();
        }
        boolean named = segments.size() == 5;
        List<String> rest = named ? segments.subList(1, 5) : segments;
        if (rest.size() != 4 || !rest.getFirst().equals("api")) {
            return new Unknown("nothing is served at " + path);
        }
        List<String> served = rest.subList(2, 4);
        boolean remote = served.equals(List.of("sync", "remote_execute"));
        boolean attachment = served.getFirst().equals("attachments");
        if (!remote && !attachment && !served.equals(List.of("store", "execute"))) {
            return new Unknown("nothing is served at " + path);
        }
        if (named && !segments.getFirst().equals(databaseId)) {
            return new Unknown("this server has no database " + segments.getFirst());
        }
        String version = rest.get(1);
        if (!version.equals("v4") && !version.equals("v5")) {
            return new Unknown("the API version must be v4 or v5, not " + version);
        }
        if (attachment) {
            return served.getLast().equals("upload") ? new AttachmentUpload() : new Attachment(served.getLast());
        }
        boolean strict = version.equals("v4");
        return remote ? new RemoteExecute(strict) : new Execute(strict);
    }
}
