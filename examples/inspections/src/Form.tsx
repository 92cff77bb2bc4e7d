import { useUser } from '@ibid/sdk/react';
import { type ComponentProps, type ReactNode, useEffect, useRef, useState } from 'react';
import { keepUnsent, readUnsent } from './unsent';

interface Props {
  /** The text of the button. */
  label: string;
  look?: 'primary' | 'outlined' | 'link';
  /** The job or the company under which the typed text is kept until it is sent. */
  subject?: string;
  /** Receives the texts without the blanks around them. */
  onSubmit(fields: Record<string, FormDataEntryValue>): Promise<unknown>;
  children?: ReactNode;
}

const inputsOf = (form: HTMLFormElement | null) => [...(form?.querySelectorAll<HTMLInputElement>('input[name]') ?? [])];

/** A form that keeps its input and shows the error if its action fails, as a forbidden write does. */
export function Form({ label, look = 'outlined', subject, onSubmit, children }: Props) {
  const { userID: user } = useUser();
  const form = useRef<HTMLFormElement>(null);
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);

  useEffect(() => {
    const unsent = subject ? readUnsent(user, subject) : [];
    for (const input of inputsOf(form.current)) {
      input.value = unsent.find(({ field }) => field === `${label}: ${input.name}`)?.text ?? '';
    }
  }, [user, subject, label]);

  function keep({ name, type, value }: HTMLInputElement) {
    if (subject && type === 'text') {
      keepUnsent(user, { subject, field: `${label}: ${name}`, text: value });
    }
  }

  async function submit() {
    const sent = inputsOf(form.current).map((input) => ({ input, value: input.value }));
    const fields = sent.map(({ input, value }) => [input.name, input.files?.[0] ?? value.trim()]);
    setBusy(true);
    try {
      await onSubmit(Object.fromEntries(fields));
      // What the user has typed during a slow action stays.
      for (const { input } of sent.filter(({ input, value }) => input.value === value)) {
        input.value = '';
        keep(input);
      }
      setError(undefined);
    } catch (failure) {
      setError(failure as Error);
    }
    setBusy(false);
  }

  return (
    <form
      ref={form}
      aria-label={label}
      onInput={({ target }) => keep(target as HTMLInputElement)}
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
    >
      {children}
      <button
        type="submit"
        className={look}
        disabled={isBusy}
        // The second click of a double click may hit the form that has moved into this place.
        onClick={(event) => event.detail > 1 && event.preventDefault()}
      >
        {label}
      </button>
      {error && <p role="alert">{error.message}</p>}
    </form>
  );
}

export function Field({ label, ...input }: { label: string } & ComponentProps<'input'>) {
  return (
    <input {...input} aria-label={label} placeholder={label} dir="auto" autoComplete="off" pattern=".*\S.*" required />
  );
}
