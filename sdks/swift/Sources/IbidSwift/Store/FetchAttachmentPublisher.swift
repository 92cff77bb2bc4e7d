import Foundation

// `canImport(Combine)` would also find any module of that name in an app for Linux, but only once that has been built.
#if canImport(Darwin) || IBID_COMBINE
    import Combine
#endif

extension DittoStore {
    /// The events of a fetch, which starts anew for each listener. A slow listener skips to the newest event.
    ///
    /// It is a `Publisher` on platforms that have Combine. ``values`` works on all.
    public struct FetchAttachmentPublisher: Sendable {
        public typealias Output = DittoAttachmentFetchEvent
        public typealias Failure = DittoError

        fileprivate let client: Client
        fileprivate let token: Result<EncodedValue, DittoError>
        fileprivate let queue: DispatchQueue

        init(_ client: Client, token: Any, queue: DispatchQueue) {
            (self.client, self.queue) = (client, queue)
            self.token = Result { EncodedValue(bytes: try CBORWriter.encode(token)) }.mapError(DittoError.init)
        }

        /// Starts a fetch, and returns its events. The fetch stops with the loop or its task.
        public var values: AsyncThrowingStream<DittoAttachmentFetchEvent, any Error> {
            let (stream, events) = AsyncThrowingStream.makeStream(of: Output.self, bufferingPolicy: .bufferingNewest(1))
            let fetcher = DittoAttachmentFetcher(client)
            events.onTermination = { _ in fetcher.stop() }
            start(fetcher) { event in
                events.yield(with: event.mapError { $0 })
                if case .success(let last) = event, last.isLast { events.finish() }
            }
            return stream
        }

        fileprivate func start(
            _ fetcher: DittoAttachmentFetcher, receive: @escaping @Sendable (Result<Output, DittoError>) -> Void
        ) {
            do {
                try fetcher.start(token.get(), receive: receive)
            } catch {
                receive(.failure(DittoError(error)))
            }
        }
    }

    /// Returns the events of a fetch for the token in a row. A subscriber gets them on the given queue.
    public func fetchAttachmentPublisher(attachmentToken: [String: Any?], deliverOn queue: DispatchQueue = .main)
        -> FetchAttachmentPublisher
    {
        FetchAttachmentPublisher(client, token: attachmentToken, queue: queue)
    }
}

extension DittoAttachmentFetchEvent {
    fileprivate var isLast: Bool { if case .progress = self { false } else { true } }
}

#if canImport(Darwin) || IBID_COMBINE
    extension DittoStore.FetchAttachmentPublisher: Publisher {
        /// How much of an attachment's data has arrived.
        public struct Progress: Hashable, Sendable {
            public let downloadedBytes, totalBytes: UInt64
        }

        public func receive<S: Subscriber>(subscriber: S) where S.Input == Output, S.Failure == Failure {
            FetchSubscription(subscriber, DittoAttachmentFetcher(client), on: queue).start(self)
        }

        /// Publishes only the progress.
        public func progress() -> AnyPublisher<Progress, DittoError> {
            compactMap { event -> Progress? in
                guard case .progress(let downloaded, let total) = event else { return nil }
                return Progress(downloadedBytes: downloaded, totalBytes: total)
            }.eraseToAnyPublisher()
        }

        /// Publishes only the attachment, once its data is on this device.
        public func completed() -> AnyPublisher<DittoAttachment, DittoError> {
            compactMap { event -> DittoAttachment? in
                if case .completed(let attachment) = event { attachment } else { nil }
            }.eraseToAnyPublisher()
        }
    }

    /// Passes the events of one fetch to a subscriber, as it demands them. Its variables are confined to its queue.
    private final class FetchSubscription<S: Subscriber>: Subscription, @unchecked Sendable
    where S.Input == DittoAttachmentFetchEvent, S.Failure == DittoError {
        private let fetcher: DittoAttachmentFetcher
        private let queue: DispatchQueue
        /// Nil after the completion or a cancellation.
        private var subscriber: S?
        private var demand = Subscribers.Demand.none
        private var unread: Result<S.Input, DittoError>?

        init(_ subscriber: S, _ fetcher: DittoAttachmentFetcher, on target: DispatchQueue) {
            (self.subscriber, self.fetcher) = (subscriber, fetcher)
            queue = DispatchQueue(label: "ibid.fetch", target: target)
        }

        func start(_ publisher: DittoStore.FetchAttachmentPublisher) {
            subscriber?.receive(subscription: self)
            let mailbox = Mailbox<Result<S.Input, DittoError>>(queue: queue, capacity: DittoObserver.latest) { event in
                self.unread = event
                self.deliver()
            }
            publisher.start(fetcher) { mailbox.post($0) }
            // A cancellation before the start has found no fetch to stop.
            if fetcher.isStopped.value { fetcher.stop() }
        }

        func request(_ more: Subscribers.Demand) {
            let count = more.max
            queue.async {
                self.demand += count.map(Subscribers.Demand.max) ?? .unlimited
                self.deliver()
            }
        }

        func cancel() {
            fetcher.stop()
            queue.async { self.subscriber = nil }
        }

        private func deliver() {
            guard let receiver = subscriber, let next = unread, !fetcher.isStopped.value else { return }
            switch next {
            case .failure(let error):
                (unread, subscriber) = (nil, nil)
                receiver.receive(completion: .failure(error))
            case .success(let event):
                guard demand > 0 else { return }
                unread = nil
                demand -= 1
                demand += receiver.receive(event)
                guard event.isLast else { return }
                subscriber = nil
                receiver.receive(completion: .finished)
            }
        }
    }
#endif
