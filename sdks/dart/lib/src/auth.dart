part of '../ibid.dart';

/// Logs in with [Authenticator.login]. [timeUntilExpiration] is zero if nobody is logged in.
typedef AuthenticationExpirationHandler = FutureOr<void> Function(Ditto ditto, Duration timeUntilExpiration);

/// The login of a database that has a server.
final class Authenticator {
  Authenticator._(this._ditto);

  /// The provider that accepts the development token of a server.
  static const String developmentProvider = '__playgroundProvider';

  final Ditto _ditto;
  DittoObserver? _questions;

  /// Who is logged in.
  AuthenticationStatus get status => AuthenticationStatus._(_ditto._settings.get('auth.status'));

  /// Reports the status, and then each change.
  StateObserver<AuthenticationStatus> observeStatus([void Function(AuthenticationStatus status)? onChange]) =>
      _ValueObserver(_ditto._queue, 'auth.observe', AuthenticationStatus._, onChange);

  /// Sets the function that logs in, or removes it. Sync with a server needs one.
  ///
  /// While sync is active, it runs every 5 seconds if nobody is logged in, and halfway through a login's lifetime.
  Future<void> setExpirationHandler(AuthenticationExpirationHandler? handler) async {
    final former = _questions;
    _questions = handler == null
        ? null
        : _EventObserver(_ditto._queue, 'auth.handler', const {}, (event) => _answer(event, handler));
    former?.cancel();
  }

  Future<void> _answer(Fields event, AuthenticationExpirationHandler handler) async {
    try {
      await handler(_ditto, Duration(milliseconds: event['leftMs'] as int));
    } finally {
      _ditto._queue.post('auth.handled', {'question': event['question']});
    }
  }

  /// Sends a token to a provider of the server. A rejection or a network failure is in [AuthResponse.exception].
  Future<AuthResponse> login({required String token, required String provider}) async =>
      AuthResponse._((await _ditto._queue.send('auth.login', {'token': token, 'provider': provider}))! as Fields);

  /// Stops sync, and discards the login. The documents and the expiration handler stay.
  Future<void> logout() => _leave('auth.logout');

  /// Remembers the present login and its renewals under a PIN or key, so that its user can return by [switchTo].
  Future<void> remember(String secret) async => _ditto._settings.save('auth.remember', {'secret': secret});

  /// Works like [logout], but keeps the user's remembered login.
  Future<void> lock() => _leave('auth.lock');

  /// Changes to a remembered user, without the server. Start sync again if a lock has stopped it.
  ///
  /// A wrong secret throws, and the tenth in a row erases the login.
  Future<void> switchTo(String userID, String secret) async =>
      _ditto._settings.save('auth.switchTo', {'userID': userID, 'secret': secret});

  /// Returns the users to whom [switchTo] can change, in ascending order.
  Future<List<String>> rememberedUsers() async =>
      List.from((await _ditto._queue.send('auth.rememberedUsers', const {}))! as List<Object?>);

  Future<void> _leave(String method) async => _ditto._settings.save(
    method,
    const {},
    effects: {
      'sync.isActive': false,
      'auth.status': {'isAuthenticated': false, 'userID': null},
    },
  );
}

/// The outcome of a login.
final class AuthResponse {
  AuthResponse._(Fields fields)
    : clientInfo = fields['clientInfo'] as String?,
      exception = fields['error'] == null ? null : exceptionOf(fields['error']),
      isRejected = fields['isRejected'] == true;

  /// The JSON that the provider has sent for the app, also with a rejection.
  final String? clientInfo;

  /// The failure, or null if the login is in effect.
  final DittoException? exception;

  /// Whether the server has answered, and refused the token.
  final bool isRejected;
}

/// Whether a user is logged in, and which.
final class AuthenticationStatus {
  AuthenticationStatus._(Fields fields)
    : isAuthenticated = fields['isAuthenticated'] as bool,
      userID = fields['userID'] as String?;

  /// Whether a user is logged in.
  final bool isAuthenticated;

  /// That user, or null.
  final String? userID;
}
