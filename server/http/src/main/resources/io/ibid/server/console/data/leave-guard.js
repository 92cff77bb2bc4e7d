import { useLayoutEffect } from 'preact/hooks';

/** While active, makes the browser confirm a reload. Where the browser allows it, the back button calls `onBack` instead of leaving. */
export function useLeaveGuard(isActive, onBack) {
  useLayoutEffect(() => {
    if (!isActive) return undefined;
    const controller = new AbortController();
    const { signal } = controller;
    function onNavigate(event) {
      if (event.navigationType !== 'traverse' || !event.cancelable) return;
      event.preventDefault();
      onBack();
    }
    addEventListener('beforeunload', (event) => event.preventDefault(), { signal });
    window.navigation?.addEventListener('navigate', onNavigate, { signal });
    return () => controller.abort();
  }, [isActive]);
}
