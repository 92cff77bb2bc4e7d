package io.ibid.cluster.objects.store;

import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response of an S3 server. */
record S3Response(Response http) {
    int status() {
        return http.statusCode();
    }

    boolean isOk() {
        return http.isOk();
    }

    /** Returns a header, or an empty string. */
    String header(String name) {
        return http.firstHeader(name).orElse("");
    }

    /** Returns S3's code of an error, or an empty string. */
    String errorCode() {
        XmlElement error = isOk() ? null : xml("Error");
        return error == null ? "" : text(error, "Code");
    }

    /** Checks the error code as well as the status, because a missing bucket or a proxy responds with 404 too. */
    boolean isMissingKey() {
        return status() == 404 && errorCode().equals("NoSuchKey");
    }

    /** Describes an error. */
    String reason() {
        XmlElement error = xml("Error");
        return "status " + status() + (error == null ? "" : " " + text(error, "Code") + ": " + text(error, "Message"));
    }

    /** Parses the body, or returns null if it is not an XML document with this root. */
    @Nullable
    XmlElement xml(String root) {
        try {
            XmlElement document = http.content().length == 0 ? null : XmlElement.parse(http.contentUtf8());
            return document != null && document.name().equals(root) ? document : null;
        } catch (XmlParseException e) {
            return null;
        }
    }

    /** Returns the text of the first element at a path of names, or an empty string. */
    static String text(XmlElement parent, String... path) {
        XmlElement element = parent;
        for (String name : path) {
            List<XmlElement> children = element.childrenWithName(name);
            if (children.isEmpty()) {
                return "";
            }
            element = children.getFirst();
        }
        return element.content();
    }
}
