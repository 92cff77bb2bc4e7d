package android.os;

public class Handler {
    private final Looper looper;

    public Handler(Looper looper) {
        this.looper = looper;
    }

    public void dispatchMessage(Message message) {
        message.task.run();
    }

    public boolean post(Runnable task) {
        return postDelayed(task, 0);
    }

    public boolean postAtFrontOfQueue(Runnable task) {
        return post(task);
    }

    public boolean postDelayed(Runnable task, long delayMs) {
        return looper.messages.add(new Message(this, task, delayMs));
    }

    public void removeCallbacks(Runnable task) {
        looper.messages.removeIf(message -> message.task == task);
    }
}
