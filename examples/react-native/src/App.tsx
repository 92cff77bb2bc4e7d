import { DittoSyncPermissions } from '@ibid/react-native';
import { DittoProvider, useDitto, useQuery, useSyncStatus } from '@ibid/react-native/react';
import { useState } from 'react';
import { Alert, Button, FlatList, StyleSheet, Switch, Text, TextInput, View } from 'react-native';
import { openDatabase } from './database';
import { addTask, removeTask, setDone, TASKS } from './tasks';

const CONNECTIONS = { online: 'Online', connecting: 'Connecting', offline: 'Offline', loginRejected: 'Login rejected' };

const opening = openDatabase();

const showError = (error: Error) => Alert.alert('That has failed', error.message);

export function App() {
  return (
    <View style={styles.screen}>
      <DittoProvider ditto={opening} renderError={(error) => <Text>{error.message}</Text>}>
        <Status />
        <NewTask />
        <TaskList />
      </DittoProvider>
    </View>
  );
}

function Status() {
  const { connection, undelivered, refused } = useSyncStatus();
  return (
    <View style={styles.row}>
      <Text style={styles.wide}>
        {CONNECTIONS[connection]}
        {undelivered > 0 && ` · ${undelivered} not synced`}
        {refused.length > 0 && ` · ${refused.length} refused`}
      </Text>
      <Button title="Allow radios" onPress={() => DittoSyncPermissions.request().catch(showError)} />
    </View>
  );
}

function NewTask() {
  const ditto = useDitto();
  const [title, setTitle] = useState('');
  const add = () => addTask(ditto, title.trim()).then(() => setTitle(''), showError);
  return (
    <View style={styles.row}>
      <TextInput style={styles.wide} placeholder="A new task" value={title} onChangeText={setTitle} />
      <Button title="Add" disabled={title.trim() === ''} onPress={add} />
    </View>
  );
}

function TaskList() {
  const ditto = useDitto();
  const { data, error } = useQuery(TASKS);
  return (
    <FlatList
      data={data}
      keyExtractor={(task) => task._id}
      ListHeaderComponent={error && <Text>{error.message}</Text>}
      renderItem={({ item: { _id, title, done } }) => (
        <View style={styles.row}>
          <Switch value={done ?? false} onValueChange={(next) => void setDone(ditto, _id, next).catch(showError)} />
          <Text style={styles.wide}>{title}</Text>
          <Button title="Remove" onPress={() => removeTask(ditto, _id).catch(showError)} />
        </View>
      )}
    />
  );
}

const styles = StyleSheet.create({
  screen: { flex: 1, paddingHorizontal: 16, paddingVertical: 48 },
  row: { flexDirection: 'row', alignItems: 'center', gap: 8, paddingVertical: 4 },
  wide: { flex: 1 },
});
