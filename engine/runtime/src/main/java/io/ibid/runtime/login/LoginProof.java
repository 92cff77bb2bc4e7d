package io.ibid.runtime.login;

/** What a device shows, beside its key, to get a login: the user's secret, or an earlier login to exchange. */
sealed interface LoginProof permits Logins.Secret, ServerLogin {}
