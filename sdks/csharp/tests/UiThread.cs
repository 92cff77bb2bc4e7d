using System.Threading.Channels;

namespace IbidSDK.Tests;

/// <summary>Stands in for the single thread of a user interface.</summary>
internal sealed class UiThread : SynchronizationContext, IDisposable
{
    private readonly Channel<Action> work = Channel.CreateUnbounded<Action>();

    public UiThread() => new Thread(Pump) { IsBackground = true }.Start();

    public bool IsCurrent => Current == this;

    public bool HasWork => work.Reader.Count > 0;

    public override void Post(SendOrPostCallback d, object? state) => work.Writer.TryWrite(() => d(state));

    public Task Run(Action action)
    {
        var task = new Task(action, TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ => task.RunSynchronously(TaskScheduler.Default), null);
        return task;
    }

    public void Dispose() => work.Writer.Complete();

    private void Pump()
    {
        SetSynchronizationContext(this);
        foreach (var next in work.Reader.ReadAllAsync().ToBlockingEnumerable())
        {
            next();
        }
    }
}
