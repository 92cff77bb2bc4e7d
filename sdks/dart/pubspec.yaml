name: ibid
description: An offline-first document database with sync, behind the API of Ditto's Flutter SDK.
publish_to: none

environment:
  sdk: ^3.12.0

platforms:
  linux:
  macos:
  windows:
