package io.ibid.server.auth;

import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;

/** Parses the JSON web tokens of clients that are not authenticated yet. */
final class Jwts {
    private Jwts() {}

    /** The library throws unchecked exceptions for some malformed headers, such as the JSON {@code null}. */
    static SignedJWT parse(String text) throws ParseException {
        try {
            return SignedJWT.parse(text);
        } catch (RuntimeException e) {
            ParseException malformed = new ParseException("the header of the token is malformed", 0);
            malformed.initCause(e);
            throw malformed;
        }
    }
}
