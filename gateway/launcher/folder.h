/* Removes the launcher's temporary folders. */
#ifndef GATEWAY_LAUNCHER_FOLDER_H
#define GATEWAY_LAUNCHER_FOLDER_H

/* Removes a folder with its contents, without following links. Errors are ignored. */
void folder_remove(const char *path);

#endif
