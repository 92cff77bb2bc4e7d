package ditto

import (
	"context"
	"sync/atomic"
	"time"
)

// An AuthenticationProvider names the provider at the server that checks a token.
type AuthenticationProvider = string

// DevelopmentAuthenticationProvider returns the provider of "ibid serve --dev-token".
func DevelopmentAuthenticationProvider() AuthenticationProvider {
	return "__playgroundProvider"
}

// An AuthenticationExpirationHandler is expected to log in. The time is 0 while no user is logged in.
type AuthenticationExpirationHandler = func(d *Ditto, timeUntilExpiration time.Duration)

// An AuthenticationStatus tells who is logged in.
type AuthenticationStatus struct {
	IsAuthenticated bool `cbor:"isAuthenticated"`
	// UserID is empty without a login.
	UserID string `cbor:"userID"`
}

// An Authenticator logs in at the database's server. A login outlasts a restart of the app.
type Authenticator struct {
	ditto     *Ditto
	questions atomic.Pointer[Observer]
}

type loginQuestion struct {
	Question int64 `cbor:"question"`
	LeftMs   int64 `cbor:"leftMs"`
}

// SetExpirationHandler sets the handler, or removes it with nil. While sync is active, it is called every 5 s until a
// user is logged in, and again at half of the login's lifetime. A call that takes over 20 s is followed by another.
func (a *Authenticator) SetExpirationHandler(handler AuthenticationExpirationHandler) error {
	c := a.ditto.client
	var answer func(loginQuestion)
	if handler != nil {
		answer = func(asked loginQuestion) {
			guard("The expiration handler", func() { handler(a.ditto, time.Duration(asked.LeftMs)*time.Millisecond) })
			logFailure("Reporting the expiration handler's end", c.do("auth.handled", fields{"question": asked.Question}))
		}
	}
	return answerQuestions(c, "auth.handler", &a.questions, answer)
}

// Login returns once statements see only the documents that this user may see. The provider's JSON for the app may also
// come with a rejection, and is empty if there is none.
func (a *Authenticator) Login(token string, provider AuthenticationProvider) (clientInfoJSON string, err error) {
	return a.LoginContext(context.Background(), token, provider)
}

// LoginContext is like [Authenticator.Login], and stops waiting when the context ends. The login may still succeed.
func (a *Authenticator) LoginContext(
	ctx context.Context, token string, provider AuthenticationProvider,
) (clientInfoJSON string, err error) {
	reply, err := call[struct {
		ClientInfo string      `cbor:"clientInfo"`
		Error      *DittoError `cbor:"error"`
	}](ctx, a.ditto.client, "auth.login", fields{"token": token, "provider": provider})
	if reply.Error != nil {
		err = reply.Error
	}
	return reply.ClientInfo, err
}

// Logout stops sync, discards the login, and then runs the cleanup, if there is one. The documents stay, and so does
// undelivered work.
func (a *Authenticator) Logout(cleanup ...func(*Ditto)) error {
	if err := a.ditto.client.do("auth.logout", nil); err != nil {
		return err
	}
	for _, step := range cleanup {
		if step != nil {
			step(a.ditto)
		}
	}
	return nil
}

// Remember keeps the present login and its renewals under a PIN or key, so that its user can return by
// [Authenticator.SwitchTo].
func (a *Authenticator) Remember(secret string) error {
	return a.ditto.client.do("auth.remember", fields{"secret": secret})
}

// Lock works like [Authenticator.Logout], but keeps the user's remembered login.
func (a *Authenticator) Lock() error {
	return a.ditto.client.do("auth.lock", nil)
}

// SwitchTo changes to a remembered user, without the server. Start sync again if a lock has stopped it. The tenth wrong
// secret in a row erases the login.
func (a *Authenticator) SwitchTo(userID, secret string) error {
	return a.ditto.client.do("auth.switchTo", fields{"userID": userID, "secret": secret})
}

// RememberedUsers returns the users to whom [Authenticator.SwitchTo] can change, in ascending order.
func (a *Authenticator) RememberedUsers() ([]string, error) {
	return call[[]string](context.Background(), a.ditto.client, "auth.rememberedUsers", nil)
}

// Status tells who is logged in.
func (a *Authenticator) Status() AuthenticationStatus {
	return get[AuthenticationStatus](a.ditto.client, "auth.status")
}

// ObserveStatus calls the handler with the status, and again after each change.
func (a *Authenticator) ObserveStatus(handler func(AuthenticationStatus)) *Observer {
	return observe(a.ditto.client, "auth.observe", keepMany, handler)
}
