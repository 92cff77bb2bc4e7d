//! Logins at a database's server. The module is also named `identity`.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use serde::Deserialize;

use crate::client::{LATEST, Message, NONE};
use crate::codec::Fields;
use crate::ditto::{Ditto, Parts};
use crate::error::{DittoError, Result};
use crate::executor::{self, Receiver, Sender, oneshot};
use crate::logger::{self, logged};
use crate::observer::Observer;

/// A call that blocks its thread cannot be abandoned. Beyond this number of them, the handler is not called.
const MAX_RUNNING_CALLS: usize = 16;

/// The provider of `ibid serve --dev-token`.
pub fn get_development_provider() -> String {
    "__playgroundProvider".to_owned()
}

/// Logs in whenever a login is due. An `async |ditto: &Ditto, time_left|` closure is a handler too.
pub trait DittoAuthExpirationHandler: Send + Sync + 'static {
    /// Gets a token, and calls [`DittoAuthenticator::login`]. The time is zero while nobody is logged in.
    ///
    /// The future has a thread of its own, so it may block and need not be `Send`. If it takes over 20 seconds, it is
    /// dropped, and the handler is called again.
    fn on_expiration(&self, ditto: &Ditto, duration_remaining: Duration) -> impl Future<Output = ()>;
}

impl<F: AsyncFn(&Ditto, Duration) + Send + Sync + 'static> DittoAuthExpirationHandler for F {
    async fn on_expiration(&self, ditto: &Ditto, duration_remaining: Duration) {
        self(ditto, duration_remaining).await;
    }
}

/// What the identity provider has sent with a successful login.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct AuthenticationClientFeedback {
    /// The provider's `clientInfo`.
    pub feedback: Option<serde_json::Value>,
}

/// Who is logged in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct AuthenticationStatus {
    /// Whether a valid login is in effect.
    #[serde(rename = "isAuthenticated")]
    pub is_authenticated: bool,
    /// The user of that login.
    #[serde(rename = "userID")]
    pub user_id: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Question {
    question: u64,
    left_ms: u64,
}

/// Logs in and out. A login outlasts a restart of the app.
#[derive(Clone)]
pub struct DittoAuthenticator(pub(crate) Arc<Parts>);

impl DittoAuthenticator {
    /// Sets the handler, which sync with a server needs. While sync is active, it is called every 5 seconds until a
    /// user is logged in, and again at half of the login's lifetime.
    pub fn set_expiration_handler<F: DittoAuthExpirationHandler>(&self, handler: F) {
        let (parts, handler, runtime) = (self.0.clone(), Arc::new(handler), self.0.client.runtime());
        let mut last_call: Option<Sender<()>> = None;
        let ask = move |question: Question| {
            let (abandon, abandoned) = oneshot();
            if let Some(mut last_call) = last_call.replace(abandon) {
                last_call.send(Ok(()));
            }
            if Arc::strong_count(&handler) > MAX_RUNNING_CALLS {
                return logger::error("The expiration handler is not called, because its earlier calls still block");
            }
            let (ditto, handler, runtime) = (Ditto::borrowed(parts.clone()), handler.clone(), runtime.clone());
            let client = parts.client.clone();
            executor::spawn(move || {
                executor::guarded("The expiration handler", || {
                    let call = handler.on_expiration(&ditto, Duration::from_millis(question.left_ms));
                    runtime.block_on(unless_abandoned(call, abandoned));
                });
                client.tell(c"auth.handled", Fields::new().with("question", question.question));
            });
        };
        let observer = Observer::start(&self.0.client, c"auth.handler", LATEST, ask);
        self.0.expiration_handler.set(logged("Setting the expiration handler", observer));
    }

    /// Removes the handler, so that the login is no longer renewed.
    pub fn clear_expiration_handler(&self) {
        self.0.expiration_handler.set(None);
    }

    /// Logs in, and blocks until statements see only the documents that this user may see.
    pub fn login(&self, token: &str, provider: &str) -> Result<AuthenticationClientFeedback> {
        login_outcome(&self.0.client.call(c"auth.login", credentials(token, provider))?)
    }

    /// Like [`Self::login`], but does not block.
    pub async fn login_async(&self, token: &str, provider: &str) -> Result<AuthenticationClientFeedback> {
        login_outcome(&self.0.client.request(c"auth.login", credentials(token, provider)).await?)
    }

    /// Stops sync, discards the login, and then runs `cleanup`. The documents stay, and so does undelivered work.
    pub fn logout<R>(&self, cleanup: impl FnOnce(Ditto) -> R) -> Result<R> {
        self.0.client.call(c"auth.logout", NONE)?;
        Ok(cleanup(Ditto::borrowed(self.0.clone())))
    }

    /// Remembers the present login and its renewals under a PIN or key, so that its user can return by
    /// [`Self::switch_to`].
    pub async fn remember(&self, secret: &str) -> Result<()> {
        self.0.client.request(c"auth.remember", Fields::new().with("secret", secret)).await.map(drop)
    }

    /// Works like [`Self::logout`], but keeps the user's remembered login.
    pub fn lock(&self) -> Result<()> {
        self.0.client.call(c"auth.lock", NONE).map(drop)
    }

    /// Changes to a remembered user, without the server. Start sync again if a lock has stopped it. The tenth wrong
    /// secret in a row erases the login.
    pub async fn switch_to(&self, user_id: &str, secret: &str) -> Result<()> {
        let arguments = Fields::new().with("userID", user_id).with("secret", secret);
        self.0.client.request(c"auth.switchTo", arguments).await.map(drop)
    }

    /// The users to whom [`Self::switch_to`] can change, in ascending order.
    pub fn remembered_users(&self) -> Result<Vec<String>> {
        self.0.client.call(c"auth.rememberedUsers", NONE)?.decode()
    }

    /// Who is logged in.
    pub fn status(&self) -> AuthenticationStatus {
        let status = self.0.client.call(c"auth.status", NONE).and_then(|reply| reply.decode());
        logged("Reading the login's status", status).unwrap_or_default()
    }

    /// Whether a valid login is in effect.
    pub fn is_authenticated(&self) -> bool {
        self.status().is_authenticated
    }

    /// The user who is logged in.
    pub fn user_id(&self) -> Option<String> {
        self.status().user_id
    }

    /// Calls the handler with the status soon, and after each change.
    pub fn observe_status(&self, handler: impl FnMut(AuthenticationStatus) + Send + 'static) -> Result<Observer> {
        Observer::start(&self.0.client, c"auth.observe", LATEST, handler)
    }
}

/// Only the next question abandons a call. One whose handler was removed meanwhile runs to its end.
async fn unless_abandoned(call: impl Future<Output = ()>, mut abandoned: Receiver<()>) {
    let mut call = pin!(call);
    poll_fn(|context| match call.as_mut().poll(context) {
        Poll::Pending if Pin::new(&mut abandoned).poll(context) != Poll::Ready(Ok(())) => Poll::Pending,
        _ => Poll::Ready(()),
    })
    .await;
}

fn credentials(token: &str, provider: &str) -> Fields {
    Fields::new().with("token", token).with("provider", provider)
}

fn login_outcome(reply: &Message) -> Result<AuthenticationClientFeedback> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Outcome {
        client_info: Option<String>,
        error: Option<DittoError>,
        is_rejected: bool,
    }

    let outcome: Outcome = reply.decode()?;
    if let Some(mut error) = outcome.error {
        error.client_info = outcome.client_info;
        error.is_login_rejected = outcome.is_rejected;
        return Err(error);
    }
    Ok(AuthenticationClientFeedback { feedback: outcome.client_info.as_deref().map(serde_json::from_str).transpose()? })
}
